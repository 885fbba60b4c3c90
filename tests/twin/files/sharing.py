"""Settings that come through a reference (id-ref) or a template. Upstream's tools mostly overlook them, so
they cannot judge a change of one. Here a command is judged by what it did."""
import re
import xml.etree.ElementTree as ET

from lib.twin import compare


def typed(command, *options):
    found = re.search(r" (?:%s)[ =]('[^']*'|\S+)" % "|".join(options), command)
    return found and found[1].strip("'")


def has(command, *options):
    return re.search(r" (%s)([ =]|$)" % "|".join(options), command)


def shared_names(cib, element):
    """The names that the element, or one inside it, has through references and templates."""
    by_id = {e.get("id"): e for e in cib.find("configuration").iter()}

    def names(part):
        if part.get("id-ref"):
            return {part.get("name")} if part.get("name") else names(by_id[part.get("id-ref")])
        return {part.get("name")} if part.tag == "nvpair" else {n for child in part for n in names(child)}

    sources = [e if e.get("id-ref") else by_id[e.get("template")] for e in element.iter()
               if e.get("id-ref") or e.get("template")]
    return {name for source in sources for name in names(source)}


def subject(command, cib):
    """The element within which the command may change something, and a pattern for the names. Or None."""
    if command.startswith("crm_resource "):
        name = typed(command, "--set-parameter", "-p", "--delete-parameter", "-d")
        rsc = (typed(command, "--resource", "-r") or "").split(":")[0]
        tops = [top for top in cib.iterfind(".//resources/*") if any(e.get("id") == rsc for e in top.iter())]
        return (tops[0], re.escape(name) + "$") if name and tops else None
    if not command.startswith(("crm_attribute ", "crm_standby ")):
        return None
    name = "standby" if command.startswith("crm_standby") else typed(command, "--name", "-n")
    pattern = re.escape(name) + "$" if name else ".*(%s)" % (typed(command, "--pattern", "-P") or "")
    node = (typed(command, "--node", "-N") or "").lower()
    owner = cib.find(".//node[@uname='%s']" % node if node else
                     "configuration/" + (typed(command, "--type", "-t") or "crm_config"))
    return None if owner is None else (owner, pattern)


def concerns(command, files):
    cib = ET.fromstring(files["cib.xml"])
    found = subject(command, cib)
    if found and has(command, "--recursive"):
        found = cib.find(".//resources"), found[1]
    return found and any(re.match(found[1], name) for name in shared_names(cib, found[0]))


def value_read(stack, command, files):
    """What upstream takes for the value that the command has set, or None if it depends on more."""
    if not command.startswith("crm_resource") or "<rule" in files["cib.xml"] or has(
            command, "--set-name", "-s", "--nvpair", "-i", "--force", "-f"):
        return None
    kind = has(command, "--meta", "-m", "--utilization", "-z")
    return stack.run("crm_resource -r %s %s -g %s" % (
        typed(command, "--resource", "-r"), kind[1] if kind else "", typed(command, "--set-parameter", "-p")),
        files).output.strip()


def faults(upstream, command, files, ours):
    """A command that fails changes nothing, one that succeeds only its subject, and a new value counts."""
    before = compare.stored(command, ours._replace(files=files), "cib.xml")
    changes = compare.delta("cib.xml", before, compare.stored(command, ours, "cib.xml"))
    owner, _ = subject(command, ET.fromstring(files["cib.xml"]))
    inside = "/%s%s" % (owner.tag, "[%s]" % owner.get("id") if owner.get("id") else "")
    several = has(command, "--recursive", "--pattern", "-P") or owner.find(".//primitive") is not None
    if ours.status != 0:
        return [] if several and ours.status in (78, 109) else changes
    found = [line for line in changes if inside not in line and "/cib/status/" not in line
             and not has(command, "--recursive")]
    wanted = typed(command, "--parameter-value", "-v")
    value = wanted and value_read(upstream, command, ours.files)
    return found + (["the value is %s" % value] if value not in (None, wanted) else [])
