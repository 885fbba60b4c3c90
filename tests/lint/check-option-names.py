#!/usr/bin/env python3
"""The sources read no option that the tables lack (TAP).

A misspelt name would otherwise read as an option that is never set."""
from __future__ import annotations

import difflib
import re
import subprocess
import sys
from pathlib import Path

import layers
from layers import TOP
from lib import tree

GENERATOR = tree.program("tools/option-reference")
FOLDERS = ("analysis", "cib", "lib", "lrmd", "pacemaker", "pengine", "stonithd", "tools", "web")
TABLES = ("cluster_option_table.c", "meta_options.c", "fenced_options.c", "environment.c")
# page -> the functions whose first literal argument is a name of that page
READERS = {
    "cluster-options": r"cluster_option_find|pe_option|pe_sim_option|cluster_option_in|tell_option|"
                       r"option_(?:text|ms|true|is_set|bool|seconds)",
    "meta-attributes": r"pe_meta|pe_is_true_meta|add_meta_int|tell_meta",
    "fence-parameters": r"device_param",
    "environment": r"env_option|env_option_enabled|positive_option",
}
# what the cluster itself sets, or what is not an option at all
INTERNAL = {
    "meta-attributes": {"clone", "external-ip", "type"},
    "environment": {"PCMK_leaving", "PCMK_respawned", "PCMK_service", "PCMK_watchdog"},
}
# words that resemble a name and mean something else
LOOK_ALIKE = {"priority-fencing-delay-ms"}
NEAR = 0.92     # one wrong letter in about twelve


def known_names() -> dict[str, set[str]]:
    """For each page."""
    names: dict[str, set[str]] = {}
    for line in subprocess.run([GENERATOR], capture_output=True, text=True, check=True).stdout.splitlines():
        page, name, former_name, *_ = line.split("\t")
        names.setdefault(page, set()).update(filter(None, (name, former_name)))
    return names


def sources() -> dict[Path, str]:
    return {path.relative_to(TOP): path.read_text(encoding="utf-8") for folder in FOLDERS
            for path in sorted((TOP / folder).rglob("*.[ch]")) if path.name not in TABLES}


def names_read(page: str, text: str) -> set[str]:
    found = set(re.findall(r'\b(?:%s)\([^"();]*"([\w-]+)"[,)]' % READERS[page], text))
    if page == "environment":
        return {"PCMK_" + name for name in found} | set(re.findall(r'"((?:PCMK|CIB)_[a-z]\w*)"', text))
    return {name for name in found if page != "fence-parameters" or name.startswith("pcmk")}


def near_misses(code: dict[Path, str], known: set[str]) -> list[str]:
    """Whatever function gets them."""
    return [f'{path}: is "{word}" meant to be {meant}?' for path, text in code.items()
            for word in sorted(set(re.findall(r'"([a-z]+(?:-[a-z]+)+)"', text)) - known - LOOK_ALIKE)
            for meant in difflib.get_close_matches(word, known, 1, NEAR)]


def main() -> int:
    names = known_names()
    code = sources()
    everything = "".join(code.values())
    template = (TOP / "pacemaker/pacemakerd/default/pacemaker").read_text(encoding="utf-8")
    return layers.report([
        *((f"the sources read only known {page}",
           [f"{path} reads {name}" for path, text in code.items()
            for name in sorted(names_read(page, text) - names[page] - INTERNAL.get(page, set()))]
           if names_read(page, everything) else ["no reader was found"]) for page in READERS),
        ("no text in the sources is nearly a name", near_misses(code, set().union(*names.values()))),
        ("the sources read each variable of the reference",
         [name for name in sorted(names["environment"])
          if not re.search(r'"(PCMK_|CIB_)?%s"' % name.split("_", 1)[1], everything)]),
        ("the reference has each variable of /etc/default/pacemaker",
         sorted(set(re.findall(r"(PCMK_\w+)=", template)) - names["environment"])),
    ])


if __name__ == "__main__":
    sys.exit(main())
