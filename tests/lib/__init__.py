"""What the tests share. Each folder of tests has a link to this package; tests/README.md describes it."""
