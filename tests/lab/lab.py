"""lib.hosts.lab, for scripts that have this folder in their path."""
import sys

from lib.hosts import lab

sys.modules[__name__] = lab
