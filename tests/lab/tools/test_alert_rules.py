#!/usr/bin/env python3
# check: rest long-lab, 10 s
"""Prometheus itself evaluates the example rules and the dashboard's queries, for two clusters (TAP)."""
import json
import re
import subprocess
import sys
import tempfile

from lib import metrics, tap, tree
from lib.hosts import roots, unpacked

PROMTOOL = unpacked.files(roots.machine_release(), "prometheus") + "/usr/bin/promtool"
PREFIX = "ha_cluster_pacemaker_"
# The alert; a series; its value in a healthy cluster, and in the other
FAULTS = [("ClusterFencingDisabled", "stonith_enabled{}", 1, 0),
          ("ClusterNodeDown", 'nodes{node="n",type="member",status="online"}', 1, 0),
          ("ClusterNodeUnclean", 'nodes{node="n",status="unclean"}', 0, 1),
          ("ClusterServiceDown", 'resource_down{resource="db"}', 0, 1),
          ("ClusterNoPromotedInstance", 'resource_lacks_promoted{resource="db"}', 0, 1),
          ("ClusterServiceDegraded", 'resource_state{resource="db",state="degraded"}', 0, 1),
          ("ClusterMaintenance", "maintenance_mode{}", 0, 1),
          ("ClusterFencingFailed", 'fencing_last_timestamp_seconds{node="n",status="success"}', 9, 1)]
FAILED_FENCING = 'fencing_last_timestamp_seconds{node="n",status="failed"}'


def of(cluster, series, value):
    """value: a number for five hours, or Prometheus's notation"""
    labelled = series.replace("{", '{cluster="%s",instance="%s1",' % (cluster, cluster))
    return {"series": labelled, "values": value if isinstance(value, str) else "%d+0x300" % value}


def results(expression, series):
    """The labels of each result after five hours."""
    question = {"expr": expression, "eval_time": "5h", "exp_samples": []}
    with tempfile.NamedTemporaryFile("w", suffix=".yml") as f:
        json.dump({"rule_files": [tree.source("doc/examples/prometheus-alerts.yml")],
                   "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [question]}]}, f)
        f.flush()
        ran = subprocess.run([PROMTOOL, "test", "rules", f.name], capture_output=True, text=True)
    said = ran.stdout + ran.stderr
    tap.expect(ran.returncode == 0 or "got: " in said, said)
    return [dict(re.findall(r'(\w+)="(.*?)"', labels))
            for labels in re.findall(r"\{(.*?)\}", said.partition("got: ")[2])]


def firing(series, selector=""):
    return sorted((alert["cluster"], alert["alertname"])
                  for alert in results('ALERTS{alertstate="firing",%s}' % selector, series))


def two_clusters():
    series = [of(name, PREFIX + FAILED_FENCING, 5) for name in "ab"]
    for _, text, healthy, faulty in FAULTS:
        series += [of("a", PREFIX + text, healthy), of("b", PREFIX + text, faulty)]
    tap.equal("each fault is reported for its cluster, and the healthy one hides none", firing(series),
              sorted(("b", alert) for alert, *_ in FAULTS))
    for where, expression in metrics.queries():
        if where.startswith("Cluster"):
            loose = re.findall(r"\b(?:max|min|sum|count|group) ?(?:\(|by \((?!cluster))", expression)
        else:
            loose = re.findall(r'ha_cluster_\w+\b(?!\{cluster="\$cluster")', expression)
            results(expression.replace("$cluster", "b"), series)
        tap.equal(where + " keeps the clusters apart", loose, [])


def dead_cluster():
    up, scraped = 'up{job="quorate"}', 'ha_cluster_scrape_success{collector="pacemaker"}'
    healthy = [of("a", up, 1), of("a", scraped, 1), of("a", PREFIX + "stonith_enabled{}", 1)]
    for name, dead in (("quorate-web answers on no node", of("b", up, 0)),
                       ("the text files have no status", of("b", scraped, 0)),
                       ("the nodes with the text files are off", of("b", scraped, "1+0x60"))):
        tap.equal("it is critical if " + name, firing([*healthy, dead], 'severity="critical"'),
                  [("b", "ClusterRunsNowhere")])


def node_without_quorum():
    series = [of("a", PREFIX + name + '{resource="db"}', 1)
              for name in ("resource_down", "resource_lacks_promoted")]
    for quorate, alerts in ((0, ["ClusterWithoutQuorum"]),
                            (1, ["ClusterNoPromotedInstance", "ClusterServiceDown"])):
        tap.equal("only a node with quorum says that a service is down (quorate %d)" % quorate,
                  firing([*series, of("a", "ha_cluster_corosync_quorate{}", quorate)]),
                  [("a", alert) for alert in alerts])


def crash_loop():
    """One sample a minute. The last ten minutes count."""
    for what, counts, alerts in (("a crash loop", "0+5x300", [("a", "ClusterResourceKeepsFailing")]),
                                 ("a loop of three minutes", "_x290 1 1 1 2 2 2 3 3 3 4 4",
                                  [("a", "ClusterResourceKeepsFailing")]),
                                 ("one failure", "0x295 1x5", []), ("two failures", "0x295 1 1 2x3", []),
                                 ("old failures", "0+1x200 200x100", []), ("a cleanup", "9x295 0x5", []),
                                 ("a failed start", "0x295 1000000x5", [])):
        series = [of("a", PREFIX + 'fail_count{resource="db",node="n"}', counts)]
        tap.equal(what + (" fires a rule" if alerts else " fires none"), firing(series), alerts)


two_clusters()
crash_loop()
node_without_quorum()
dead_cluster()
sys.exit(tap.finish())
