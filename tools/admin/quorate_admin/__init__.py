"""The modules of `quorate-check --cluster` and `quorate-roll`: clients of ssh and of the cluster's tools."""
