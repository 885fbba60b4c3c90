"""lib.hosts.roots, for scripts that have this folder in their path."""
import sys

from lib.hosts import roots

sys.modules[__name__] = roots
