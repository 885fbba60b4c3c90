"""What the commands print. As with the C tools, no control character reaches a terminal, and a command fails
if its output was not written."""
import io
import os
import re
import sys
from typing import Callable, Optional, TextIO, Union

from .system import plain

NOT_WRITTEN = 74


class Stream(io.TextIOWrapper):
    """A full disk does not interrupt the work, such as a roll. A reader that has gone does."""
    error: Optional[OSError] = None

    def note(self, error: OSError) -> None:
        if isinstance(error, BrokenPipeError):
            raise error
        self.error = error

    def write(self, text: str) -> int:
        shown = re.sub(r"[^\t\n]+", lambda part: plain(part[0]), text) if self.isatty() else text
        try:
            super().write(shown)
        except OSError as error:
            self.note(error)
        return len(text)

    def flush(self) -> None:
        try:
            super().flush()
        except OSError as error:
            self.note(error)


def guarded(stream: Optional[TextIO]) -> Stream:
    """stream: None if the caller has closed it. Every write to its substitute fails."""
    if not isinstance(stream, io.TextIOWrapper):
        return Stream(open(os.open(os.devnull, os.O_RDONLY), "wb"))
    return Stream(open(stream.fileno(), "wb", closefd=False), stream.encoding, stream.errors,
                  line_buffering=stream.line_buffering or stream.write_through)


def run(main: Callable[[], int]) -> Union[int, str, None]:
    """The argument for sys.exit()."""
    sys.stdout = output = guarded(sys.stdout)
    sys.stderr = guarded(sys.stderr)
    status: Union[int, str, None]
    try:
        status = main()
    except SystemExit as early:     # of argparse
        status = early.code
    try:
        output.flush()
    except BrokenPipeError:         # Python meets it again when it ends
        pass
    if output.error is None:
        return status
    print(f"{os.path.basename(sys.argv[0])}: Could not write all of the output: {output.error.strerror}",
          file=sys.stderr)
    return NOT_WRITTEN
