"""What differs between the outcomes of a command on two stacks: the exit status, the CIB and the result."""
import difflib
import re
import xml.etree.ElementTree as ET

from lib import additions

# who wrote the CIB, and when; the feature set is that of the tool
VOLATILE = {"cib-last-written", "update-origin", "update-client", "update-user", "crm_feature_set", "request",
            "api-version", "execution-date"}
VOLATILE_OF = {"last_update": {"time"}, "last_change": {"time", "user", "client", "origin"},
               "status": {"message"}, "ticket_state": {"last-granted"}, "ticket": {"last-granted"},
               "date_expression": {"end"}}
INSTANCE = re.compile(r':\d+"')     # 3.0 names an instance where the configuration of all was changed
QUERY = re.compile(r"--quiet|--query|--get-|--md5|--which| -[qQGg56w]\b|"
                   r"crm_(attribute|standby|master).* -[DqGz]*[qG]")


def crashed(outcome):
    return outcome.status < 0 or outcome.status > 128 or "fatal assertion" in outcome.errors


def lines(element, path=""):
    """A line for each element, with its path and its sorted attributes. Embedded XML is unfolded."""
    if element.tag == "errors":     # each stack has its own words
        return []
    path += "/" + element.tag + ("[%s]" % element.get("id") if element.get("id") else "")
    hidden = VOLATILE | VOLATILE_OF.get(element.tag, set())
    found = [path + "".join(' %s="%s"' % pair for pair in sorted(element.items()) if pair[0] not in hidden)]
    content = (element.text or "").strip()
    if content:
        found += [path + " " + line for line in as_lines(content)]
    return found + [line for child in element for line in lines(child, path)]


def as_lines(text):
    try:
        return lines(ET.fromstring(text))
    except ET.ParseError:
        return text.splitlines()


def result(command, outcome, as_upstream):
    """Text counts only where scripts read it."""
    text = re.sub(r"<resource-settings>.*</resource-settings>", lambda found: INSTANCE.sub('"', found[0]),
                  as_upstream(outcome.output), flags=re.DOTALL)
    text = re.sub(r'(rc_text|exitstatus)="[^"]*"', lambda found: found[0].lower(), text)   # 3.0 has capitals
    return as_lines(text) if text.startswith("<") or QUERY.search(command) and outcome.status == 0 else []


def delta(what, theirs, ours):
    changes = list(difflib.unified_diff(theirs, ours, lineterm="", n=0))[2:]
    return ["%s %s" % (what, line) for line in changes if not line.startswith("@@")]


def stored(command, outcome, name):
    """The version counts where the command is about it. Other tools may take more steps or fewer."""
    found = as_lines(outcome.files.get(name, "no such file"))
    if found and not re.search("cibadmin|crm_shadow", command):
        found[0] = re.sub(r' (epoch|num_updates)="\d+"', "", found[0])
    return found


def effects(command, theirs, ours):
    """Lines that begin with "status" or a file's name; "-" is upstream and "+" Quorate."""
    found = []
    if theirs.status != ours.status:
        found = ["status %s%d (%s)" % (sign, side.status, " ".join(side.errors.split())[-200:])
                 for sign, side in (("-", theirs), ("+", ours))]
    for name in sorted({*theirs.files, *ours.files}):
        found += delta(name, stored(command, theirs, name), stored(command, ours, name))
    return found


def misplaced(theirs, ours, version):
    """Some programs read attributes by position. So an element of a result has upstream's attributes in
    upstream's order, and others after them. What 3.0.0 has inserted stands where that version has it."""
    def orders(outcome):
        text = outcome.output
        if version != "3.0.0":
            text = additions.without(additions.AFTER_2_1_5, text)
        try:
            root = ET.fromstring(text)
        except ET.ParseError:
            return []
        is_result = root.tag in ("pacemaker-result", "crm_mon")
        return [(e.tag, e.keys()) for e in root.iter() if is_result]

    known, found = orders(theirs), set()
    for tag, names in orders(ours):
        alike = [wanted for other, wanted in known if other == tag and set(wanted) <= set(names)]
        most = max(map(len, alike), default=0)
        if alike and names[:most] not in alike:
            found.add("order of %s: -%s +%s" % (tag, ",".join(max(alike, key=len)), ",".join(names)))
    return sorted(found)


def results(command, theirs, ours, version):
    as_upstream = additions.as_3_0_0 if version == "3.0.0" else additions.as_2_1_5
    found = delta("result", result(command, theirs, as_upstream), result(command, ours, as_upstream))
    return found or misplaced(theirs, ours, version)


def lacking_elements(theirs, ours):
    def paths(outcome):
        found = as_lines(outcome.output) if outcome.output.startswith("<pacemaker-result") else []
        return {re.sub(r"\[.*?\]| .*", "", line) for line in found}
    return ["result -" + path for path in sorted(paths(theirs) - paths(ours))]
