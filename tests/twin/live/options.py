"""The command line of the tests that draw routines from seeds."""
import time

from lib.hosts import labtest

SAMPLE = 1      # the seed of a run without options


def parser(lab):
    made = labtest.parser(steps=False)
    made.add_argument("--seed", type=int, help="the first seed")
    made.add_argument("--minutes", type=float, help="go on with the next seeds for so long")
    made.add_argument("--only", default="", metavar="REGEX", help="only the routines with such a name")
    made.add_argument("--logs", metavar="FOLDER", help="keep the logs and CIBs of each difference there")
    made.add_argument("--lab", default=lab, help="how the names of the two labs begin")
    return made


def parse(made):
    args = made.parse_args()
    if args.seed is None:
        args.seed = int(time.time()) if args.minutes else SAMPLE
    return args
