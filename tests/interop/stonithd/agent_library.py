"""Runs a fence agent that is written in Python only as far as its metadata, or its library's option parser.

The agent runs in a child process, and never gets to the code that talks to a device. Modules that it needs
only for that code, such as a cloud's client, need not be installed."""
import contextlib
import importlib.machinery
import io
import json
import logging
import os
import runpy
import sys
import traceback
import types
import warnings


def any_class(_, name):
    if name.startswith("__"):
        raise AttributeError(name)
    return PlaceholderClass(name, (Exception,), {})


class PlaceholderClass(type):
    """It may stand for a submodule, so it has classes, too."""

    __getattr__ = any_class


class Placeholder(types.ModuleType):
    """A missing module. All that it has are classes, which an agent can import and inherit from."""

    __getattr__ = any_class


class PlaceholderFinder:
    """The last finder of modules; it serves the agents and their library, not Python's own modules."""

    def __init__(self, root):
        self.root = root

    def find_spec(self, name, path, target=None):
        callers = (frame.f_code.co_filename for frame, _ in traceback.walk_stack(sys._getframe(1)))
        importer = next(file for file in callers if not file.startswith("<frozen importlib"))
        if not importer.startswith(self.root):
            return None
        return importlib.machinery.ModuleSpec(name, self, is_package=True)

    def create_module(self, spec):
        return Placeholder(spec.name)

    def exec_module(self, module):
        pass


class Parsed(BaseException):
    """Ends the agent; its argument is the result."""


class Library:
    """The library of the agents that are unpacked in root. A process can load only one."""

    def __init__(self, root):
        warnings.simplefilter("ignore")
        logging.disable()
        sys.path.insert(0, root + "/usr/share/fence")
        sys.meta_path.append(PlaceholderFinder(root))
        self.fencing = importlib.import_module("fencing")

    def metadata(self, agent):
        def run():
            with contextlib.redirect_stdout(io.StringIO()) as output, contextlib.suppress(SystemExit):
                start(agent, "action=metadata\n")
            return output.getvalue()
        return in_child(run)

    def options(self, agent, inputs):
        """The options that each of the texts on standard input leads to."""
        parse = self.fencing.process_input

        def parse_all(known):
            found = []
            for text in inputs:
                sys.stdin = io.StringIO(text)
                found.append(parse(list(known)))
            raise Parsed(found)

        def run():
            self.fencing.process_input = parse_all
            try:
                start(agent, "action=metadata\n")
            except Parsed as parsed:
                return parsed.args[0]
            raise RuntimeError(agent + " does not use the library's parser")
        return in_child(run)


def start(agent, text):
    sys.argv, sys.stdin = [agent], io.StringIO(text)
    runpy.run_path(agent, run_name="__main__")


def in_child(function):
    """The function's result; an agent changes the tables of its library."""
    reading, writing = os.pipe()
    pid = os.fork()
    if pid == 0:
        with open(writing, "w") as pipe:
            try:
                json.dump({"result": function()}, pipe)
            except BaseException:
                json.dump({"error": traceback.format_exc()}, pipe)
        os._exit(0)
    os.close(writing)
    with open(reading) as pipe:
        answer = json.load(pipe)
    os.waitpid(pid, 0)
    if "error" in answer:
        raise RuntimeError(answer["error"])
    return answer["result"]
