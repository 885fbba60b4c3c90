#!/usr/bin/env python3
"""Who may change what: every kind of request by users with every kind of right, made with our tools and with
Debian's. Exit status, output and the whole CIB afterwards are the same, and after a refusal the CIB is as
before, to the byte. Speaks TAP."""
import concurrent.futures
import os
import re
import shutil
import subprocess
import sys
import tempfile

from lib import tap, tree, upstream
import cib_access

GRANTED = re.compile(b'last-granted="[0-9]+"')


def environments(oracle):
    """Of Debian's tools and of ours."""
    common = {'TZ': 'UTC', 'LC_ALL': 'C.UTF-8', 'HOME': '/nonexistent'}
    libraries = [root for root, _, names in os.walk(oracle) if any('.so.' in n for n in names)]
    return (dict(common, PATH=f'{oracle}/usr/sbin:/usr/bin:/bin', LD_LIBRARY_PATH=':'.join(libraries),
                 PCMK_schema_directory=f'{oracle}/usr/share/pacemaker'),
            tree.environment(common))


def run(environment, request, user, path):
    """Exit status, output and the CIB afterwards."""
    command = ['cibadmin'] + request if isinstance(request, list) else request.split()
    p = subprocess.run(command, env=dict(environment, CIB_file=path, CIB_user=user),
                       stdin=subprocess.DEVNULL, capture_output=True, timeout=600)
    with open(path, 'rb') as f:
        return p.returncode, p.stdout.decode('utf8', 'replace'), f.read()


def same_status(request, theirs, ours):
    """Debian's tools that look for a node first take what the user may not see for what is not there."""
    return theirs == ours or ('-N' in request and (theirs, ours) == (105, 4))


def compare(folder, tools, user, step, request):
    """'' or what is wrong."""
    before = cib_access.cib().encode()
    results = []
    for side in (0, 1):
        path = f'{folder}/{user}.{step}.{side}'
        with open(path, 'wb') as f:
            f.write(before)
        results.append(run(tools[side], request, user, path))
        os.unlink(path)
    theirs, ours = results
    text = f'{user}: {request}'[:150]
    if ours[0] != 0 and ours[2] != before:
        return f'{text}: refused ({ours[0]}), but the CIB is another one'
    if not same_status(request, theirs[0], ours[0]) or theirs[1] != ours[1]:
        return f"{text}: {ours[0]}, Debian's {theirs[0]}\n{theirs[1][:300]}\n{ours[1][:300]}"
    if theirs[0] == 0 and GRANTED.sub(b'', theirs[2]) != GRANTED.sub(b'', ours[2]):
        return f"{text}: another CIB than Debian's"
    return ''


def main():
    tools = environments(upstream.root())
    tap.plan(len(cib_access.USERS))
    folder = tempfile.mkdtemp(prefix='cib-access.')
    try:
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            for user in cib_access.USERS:
                requests = cib_access.requests()
                found = list(pool.map(lambda step: compare(folder, tools, user, step, requests[step]),
                                      range(len(requests))))
                details = '\n'.join(filter(None, found))
                tap.empty(f'{len(requests)} requests of user {user}', details.splitlines()[:60])
    finally:
        shutil.rmtree(folder)
    return tap.finish()


sys.exit(main())
