"""lib.hosts.cluster, for scripts that have this folder in their path."""
import sys

from lib.hosts import cluster

sys.modules[__name__] = cluster
