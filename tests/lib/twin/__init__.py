"""What the twin tests of the commands share."""
