"""The cores that keep Quorate's guarantees: their files, and their own tests."""
import dataclasses


@dataclasses.dataclass
class Core:
    files: list[str]
    tests: str                                                      # a pattern for tests of ./check --quick
    programs: list[str] = dataclasses.field(default_factory=list)   # what the scripts among them run
    left_out: str = ""                                              # functions that only log, print or parse


def sources(folder: str, names: str) -> list[str]:
    return [f"{folder}/{name}.c" for name in names.split()]


CORES = {
    "votequorum": Core(
        sources("corosync/services", "votequorum_config votequorum_core votequorum_device "
                                     "votequorum_message"),
        tests=r"test_votequorum|test_services|totem-sim",
        left_out="vq_log",
    ),
    "totem": Core(
        sources("corosync/totem", "apart commit core dispute gather operational recovery recv recv_commit "
                                  "recv_join recv_mcast recv_merge recv_token silence stall timers"),
        tests=r"test_totem|totem-sim",
        left_out="log_entries log_membership note_retransmits reason_text totem_state_name",
    ),
    "replication": Core(
        sources("cib/replication", "cib_core core_calls core_commit core_exchange core_stamp core_sync "
                                   "stamp"),
        tests=r"test_cib_(core|terms|generations)|test_replication|test_change_log|cluster-sim",
        left_out="log_verdict",
    ),
    "scheduler": Core(
        sources("pengine/unpack", "history history_apply history_find history_migration history_order "
                                  "history_step own_remote status")
        + sources("pengine/actions", "fencing own_fencing own_remote probes remote")
        + sources("pengine/own", "arrivals claims reconnections")
        + sources("pengine", "assign/discovery model/fence_request model/own_fencing"),
        tests=r"pengine/test_(scheduler(?!_hostile)|claims|remote_migration)|conformance/scheduler"
              r"|pengine/decisions/|cluster-sim",
        programs=["tools/crm_simulate", "crm_resource", "crm_mon", "xml/pacemaker-3.9.rng"],
        left_out="decode_magic fate reason_of report_failure "
                 "report_orphan report_unused_state warn_of_unclean when",
    ),
    "controller": Core(
        sources("lib/cluster", "election")
        + sources("pacemaker/crmd/membership", "elect join_phases departures")
        + sources("pacemaker/crmd/join", "join_client join_dc join_sync")
        + sources("pacemaker/crmd/transition", "claims claims_table fencing te_results"),
        tests=r"unit/pacemaker/crmd/|test_election|cluster-sim",
        left_out="watch_storm join_phase_text join_log_unfinished name_cause log_failure log_notification "
                 "log_result",
    ),
    "fencer": Core(
        sources("stonithd", "core/fencing_core core/fencing_peers core/fencing_watchdog")
        + sources("stonithd/devices", "self_fencing topology")
        + sources("stonithd/fencer", "commands configuration device_table jobs search"),
        tests=r"unit/stonithd/[^.]*$|cluster-sim",
        left_out="log_end log_result",
    ),
}
