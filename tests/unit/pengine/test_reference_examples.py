#!/usr/bin/env python3
"""The XML examples of doc/reference do what the text says (TAP). tests/lab/guide/test_reference_forms.py
also loads them with crmsh and pcs, and gives them to upstream's schedulers."""
import sys

from lib import tap
from lib.reference import examples
from lib.reference.claims import CLAIMS
from lib.reference.cluster import QUORATE, loaded

found = list(examples.read())
tap.equal("each example has its claims", sorted(example.name for example in found), sorted(CLAIMS))
for example in found:
    tap.run_step(example.name, lambda: CLAIMS[example.name](loaded(QUORATE, example.xml)))
sys.exit(tap.finish())
