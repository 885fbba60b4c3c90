"""lib.hosts.premises, for scripts that have this folder in their path."""
import sys

from lib.hosts import premises

sys.modules[__name__] = premises
