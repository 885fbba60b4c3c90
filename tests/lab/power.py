"""lib.hosts.power, for scripts that have this folder in their path."""
import sys

from lib.hosts import power

sys.modules[__name__] = power
