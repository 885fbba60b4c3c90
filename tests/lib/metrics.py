"""Reads the metrics of crm_mon, and the example rules and dashboard that ask for them."""
import json
import re

from lib import tree

# from corosync, the fencer and devices: tests/lab/tools/test_live_metrics.py
NEEDS_CLUSTER = ("ha_cluster_corosync_", "ha_cluster_sbd_", "ha_cluster_pacemaker_fencing_")
SAMPLE = re.compile(r'([a-z_]+)(?:\{((?:[a-z_]+="(?:[^"\\]|\\[\\"n])*",?)+)\})? (\S+)')


def parse(text):
    """{name: type} and {name: {labels: value}}; raises on anything the format does not allow."""
    types, samples, family = {}, {}, None
    for line in text.splitlines():
        if line.startswith("# HELP "):
            family = line.split()[2]
            assert family not in samples, "the lines of %s are not together" % family
            samples[family] = {}
        elif line.startswith("# TYPE "):
            types[family] = line.split()[3]
            assert line.split()[2] == family
        else:
            name, labels, value = SAMPLE.fullmatch(line).groups()
            assert name == family, line
            found = re.findall(r'([a-z_]+)="((?:[^"\\]|\\.)*)"', labels or "")
            key = tuple(sorted((k, re.sub(r"\\(.)", lambda m: {"n": "\n"}.get(m[1], m[1]), v))
                               for k, v in found))
            assert key not in samples[name], "twice: " + line
            samples[name][key] = float(value)
    return types, samples


def value(samples, name, labels):
    """Of the one line with these labels, and perhaps more."""
    found = [v for k, v in samples["ha_cluster_" + name].items() if set(labels.items()) <= set(k)]
    return found[0] if len(found) == 1 else found


def queries():
    """(where, expression) of the example rules and dashboard."""
    folder = tree.source("doc/examples/")
    with open(folder + "prometheus-alerts.yml") as f:
        rules = re.findall(r"- alert: (\S+)\n +expr: (?:>\n)?((?:.*\n)+?) +(?:for|labels):", f.read())
    with open(folder + "grafana-dashboard.json") as f:
        panels = json.load(f)["panels"]
    return rules + [(panel["title"], t["expr"]) for panel in panels for t in panel["targets"]]


def unknown(expression, samples, everything=False):
    """Metrics that are not printed, and selectors with labels or states that no line has. Prometheus adds the
    label cluster."""
    for name, selector in re.findall(r"(ha_cluster_\w+)(?:\{([^}]*)\})?", expression):
        if name.startswith(NEEDS_CLUSTER) and not everything:
            continue
        lines = [dict(labels) for labels in samples.get(name, [])]
        if not lines:
            yield name
        for label, operator, text in re.findall(r'(\w+)(!=|=~|=)"([^"]*)"', selector):
            if label == "cluster":
                continue
            if not any(label in line and (operator == "!=" or re.fullmatch(text, line[label]))
                       for line in lines):
                yield "%s{%s}" % (name, label)
