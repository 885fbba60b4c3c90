"""The files below a host's root, reached from this machine.

The kernel resolves a symbolic link against the root of the calling process. So a plain open() of a masked
unit below a host's root would reach this machine's /dev/null. These functions resolve links as the host
would, and never name a file outside its root."""
import contextlib
import errno
import os

MOST_LINKS = 40         # as in the kernel


def path(root, inside):
    """This machine's name for the file that the host reaches by `inside`. Its parts need not exist."""
    resolved, remaining, links = [], inside.split("/"), 0
    while remaining:
        part = remaining.pop(0)
        if part == "..":
            del resolved[-1:]
        elif part not in ("", "."):
            here = os.path.join(root, *resolved, part)
            if not os.path.islink(here):
                resolved.append(part)
                continue
            links += 1
            if links > MOST_LINKS:
                raise OSError(errno.ELOOP, os.strerror(errno.ELOOP), root + inside)
            target = os.readlink(here)
            if target.startswith("/"):
                resolved = []
            remaining = target.split("/") + remaining
    return os.path.join(root, *resolved)


def entry(root, inside):
    """Like path(), but a link in the last place is itself meant: for unlink(), rename() and symlink()."""
    folder, name = os.path.split(inside)
    return path(root, inside) if name in ("", ".", "..") else os.path.join(path(root, folder), name)


def write(root, inside, text, mode=0o644):
    """The file takes the place of a link of that name."""
    file = entry(root, inside)
    os.makedirs(os.path.dirname(file), exist_ok=True)
    if os.path.islink(file):
        os.unlink(file)
    with open(file, "wb") as f:
        f.write(text if isinstance(text, bytes) else text.encode())
    os.chmod(file, mode)


def remove(root, inside):
    """A file or link, if it is there."""
    with contextlib.suppress(FileNotFoundError):
        os.unlink(entry(root, inside))


def link(root, inside, target):
    """The symbolic link takes the place of a file or link of that name."""
    remove(root, inside)
    name = entry(root, inside)
    os.makedirs(os.path.dirname(name), exist_ok=True)
    os.symlink(target, name)
