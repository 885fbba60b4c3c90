"""What git knows of the sources."""
import os
import subprocess

from lib import tap, tree


def git(*arguments):
    """The lines that it prints; none if it fails."""
    done = subprocess.run(["git", "-C", tree.SOURCE, *arguments], capture_output=True, text=True, check=False)
    return done.stdout.splitlines() if done.returncode == 0 else []


def tracked():
    """The files. Outside a git checkout the test is skipped."""
    return [name for name in git("ls-files") or tap.skip_all("not a git checkout")
            if os.path.isfile(tree.source(name))]


def changed():
    """The files that differ from the branch's upstream, or from the last commit if it has none."""
    base = git("merge-base", "HEAD", "@{upstream}") or ["HEAD"]
    return set(git("diff", "--name-only", base[0]))
