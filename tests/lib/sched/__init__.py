"""Cluster states for tests of the scheduler and its tools: recorded, generated and written by hand."""
