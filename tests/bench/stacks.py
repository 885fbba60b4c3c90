"""The stacks that the benchmarks compare, by the lab's names for them."""
import argparse

TITLES = {"ours": "Quorate", "debian": "Debian 12", "debian13": "Debian 13"}
ALL = "quorate,debian,debian13"
RELEASES = {"debian": "bookworm", "debian13": "trixie"}


def parse(text):
    names = ["ours" if name == "quorate" else name for name in text.split(",")]
    for name in names:
        if name not in TITLES:
            raise argparse.ArgumentTypeError("%r is none of %s" % (name, ALL))
    return names


def add_option(parser):
    parser.add_argument("--stacks", type=parse, default=ALL, help="default: " + ALL)
