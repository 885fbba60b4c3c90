"""The modules of `quorate-check --cluster` and `quorate-roll`: clients of ssh and of the cluster's tools."""
import sys

if sys.version_info < (3, 9):
    sys.exit("Quorate needs Python 3.9 or later, but %s is %d.%d" % (sys.executable, *sys.version_info[:2]))
