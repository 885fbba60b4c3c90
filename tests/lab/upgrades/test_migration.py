# check: rest long-lab, 90 s
"""A running cluster of Debian's moves to our stack node by node; the web service goes on all the while
(TAP)."""
from lib.hosts import labtest
from lib.hosts.migration import Migration

if __name__ == "__main__":
    labtest.main(lambda args: Migration(args.build, "t-migrate"))
