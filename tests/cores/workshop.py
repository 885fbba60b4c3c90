"""A build folder in which the cores are compiled in another way than the rest, and its tests."""
import hashlib
import os
import pickle
import re
import shlex
import subprocess
import sys
from pathlib import Path

import bugs
from cores import CORES, Core
from lib import tree

FILES = {file: core for core in CORES.values() for file in core.files}
BUGS_OF_A_FILE = 5000   # at most
BUG_NUMBERS = len(FILES) * BUGS_OF_A_FILE


class Workshop:
    def __init__(self, folder: str):
        self.folder = Path(folder).absolute()
        self.folder.mkdir(parents=True, exist_ok=True)
        self.quick_tests = self.shell('configure_build "$build" --enable-werror; '
                                      'make_in "$build" config.h lib/identity/stamp.h; '
                                      'list_tests; quick_tests').splitlines()

    def shell(self, commands: str) -> str:
        """With the functions of ./check."""
        settings = {"top": tree.SOURCE, "build": str(self.folder), "build_log": f"{self.folder}/build.log",
                    "mode": "--quick", "MAKEFLAGS": ""}
        script = '. "$top/tests/prepare.sh"; . "$top/tests/lists.sh"; ' + commands
        done = subprocess.run(["bash", "-c", script], env=os.environ | settings, stdout=subprocess.PIPE,
                              text=True, check=False)
        if done.returncode != 0:
            sys.exit(2)
        return done.stdout

    def tests_of(self, core: Core, only: str) -> list[str]:
        return [test for test in self.quick_tests if re.search(core.tests, test) and re.search(only, test)]

    def make(self, core: Core, tests: list[str], *options: str) -> None:
        paths = {test.split()[0] for test in tests}
        programs = sorted(path for path in paths if not Path(path).suffix)
        if not paths:
            sys.exit("None of the core's tests is chosen.")
        if len(programs) < len(paths):
            programs += core.programs
        self.shell('make_in "$build" ' + shlex.join([*options, *programs]))

    def command(self, test: str) -> list[str]:
        path, *arguments = shlex.split(test)
        interpreter = {".py": sys.executable, ".sh": "bash"}.get(Path(path).suffix)
        return [interpreter, tree.source(path), *arguments] if interpreter else [f"./{path}", *arguments]

    def environment(self, **more: str) -> dict[str, str]:
        return {**os.environ, "CMOCKA_MESSAGE_OUTPUT": "TAP", "QUORATE_SAMPLE": "few", "srcdir": tree.SOURCE,
                "top_srcdir": tree.SOURCE, "top_builddir": str(self.folder), **more}

    def planted(self, file: str) -> tuple[list[bugs.Bug], str]:
        """The bugs of a file, and its text with all of them. It is parsed again only after a change."""
        first, left_out = list(FILES).index(file) * BUGS_OF_A_FILE, FILES[file].left_out
        inputs = [Path(tree.source(file)).read_bytes(), Path(bugs.__file__).read_bytes(), first, left_out]
        kept = self.folder / "bugs" / hashlib.sha256(repr(inputs).encode()).hexdigest()
        if not kept.exists():
            flags = [f"-I{self.folder}", *shlex.split(self.shell("listed AM_CPPFLAGS | grep '^-I'"))]
            planter = bugs.Planter(tree.source(file), file, flags, first, left_out)
            assert len(planter.bugs) <= BUGS_OF_A_FILE, f"{file} is too long"
            kept.parent.mkdir(exist_ok=True)
            kept.write_bytes(pickle.dumps((planter.bugs, planter.planted_source())))
        return pickle.loads(kept.read_bytes())


def for_objects(files: list[str], setting: str) -> str:
    """An option of make that sets a variable for the objects of these sources alone."""
    return f"--eval={' '.join(file[:-1] + 'o' for file in files)}: {setting}"
