"""The package quorate_admin of the sources, with the build tree's quorate-check-nodes."""
import os
import sys
import tempfile

from lib import tree

sys.path.insert(0, tree.source("tools/admin"))
from quorate_admin import agents, cib, sandbox  # noqa: E402

__all__ = ["agents", "cib", "sandbox", "read"]

os.environ["PCMK_schema_directory"] = tree.SCHEMAS
cib.program = lambda: tree.program("tools/quorate-check-nodes")


def read(text, nodes=(), name="cib.xml"):
    """cib.read() of a file with this text, or these bytes"""
    with tempfile.TemporaryDirectory() as folder:
        with open(os.path.join(folder, name), "wb") as f:
            f.write(text if isinstance(text, bytes) else text.encode())
        return cib.read(f.name, nodes)
