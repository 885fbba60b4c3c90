"""The examples of doc/reference, what its text claims of them, and the means to check that."""
