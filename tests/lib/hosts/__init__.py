"""The lab: whole nodes as containers or virtual machines, their faults, and clusters on them."""
