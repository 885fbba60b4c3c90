"""Whether Quorate's outcome of a command is right: that of Pacemaker 3.0.0 or of 2.1.5, or a difference that
has a name in doc/differences.md."""
import collections
import re
import xml.etree.ElementTree as ET

from lib.twin import compare
import sharing

# 3.0.0 has corrected a fault of 2.1.5, so only its outcome counts. Regular expressions for the command.
CORRECTED = (
    r"--update -INFINITY",                  # was read as -I -N FINITY
    r"crm_shadow .*(--reset|-r)\b",         # discarded a draft without --force
    r"(--promotion|-p)[ =]''",              # wrote an attribute named "master-"
    r"cibadmin(?=.* (--create|-C) ).*(_attributes|nvpair) id-ref=",     # merged it into the one before it
)

# What 3.0.0 has added: commands that 2.1.5 refuses with the status USAGE, and a part of a result
NEW_COMMAND, USAGE = r"crm_resource .*--element|crm_attribute .*(--pattern|-P)", 64
INVALID_PARAMETER = 2
NEW_RESULT = "result +/pacemaker-result/resource-settings"

# name: the row of doc/differences.md. It excuses the lines of a difference that match "lines", if the command
# matches "command" and, if "statuses" are given, upstream and Quorate end with these. In "lines", a key of
# TYPED stands for what the command has in that place.
Named = collections.namedtuple("Named", "name command lines statuses", defaults=[None])
SET, DELETE = r"(--set-parameter|-p)[ =]", r"(--delete-parameter|-d)[ =]"
META, UTILIZATION = r"(?=.* (--meta|-m) )", r"(?=.* (--utilization|-z) )"
MOVE, PATTERN = r"crm_resource .*(--move|-M)\b", "crm_attribute .*(--pattern|-P)"
BAN = r"crm_resource .*(--ban|-B)\b"
NEEDLESS, AS_TYPED, STATUS = "no-needless-failure", "as-typed", "^status|/status code"
TYPED = {"<resource>": r" (?:--resource|-r)[ =](\S+)", "<name>": r" (?:--set-parameter|-p)[ =](\S+)",
         "<value>": r" (?:--parameter-value|-v)[ =](\S+)", "<id>": r"""'<\w+ [^>]*?\bid="([^"]+)"""}
# The constraints of the typed resource that a move writes or removes
MOVED = STATUS + r"|^cib.xml ./cib/\w+/constraints/rsc_location\[cli-(prefer|ban)-<resource>(\]|-on-)"
# A member's constraint that names the typed group or clone
PASSED_ON = r'^cib.xml -\S*\[cli-(prefer|ban)-rsc\S*\] .* rsc="<resource>"'
# The attributes of the typed element, and the version of the CIB
MODIFIED = STATUS + r"|^cib.xml ./cib(/configuration/\S*\[<id>\])? "


def setting(outer, tag):
    """In a bundle or clone, the typed name gets the typed value, if need be in a new set."""
    block = r"/cib/configuration/resources/%s\[\S*/%s\[[^]]*\]" % (outer, tag)
    pair = block + r'/nvpair\S* id="[^"]*" name="<name>" value='
    return "|".join((STATUS, r"^cib.xml \+%s id=" % block, r'^cib.xml \+%s"<value>"$' % pair,
                     "^cib.xml -" + pair, "^" + re.escape(NEW_RESULT)))


NAMED = (
    Named(NEEDLESS, "crm_resource .*" + DELETE, STATUS, (105, 0)),          # what is not there
    Named(NEEDLESS, "crm_resource" + META + ".*" + SET, setting("bundle", "meta_attributes"), (105, 0)),
    Named(NEEDLESS, "crm_resource" + UTILIZATION + ".*" + SET, setting("bundle", "utilization"), (105, 0)),
    Named(NEEDLESS, "crm_resource" + UTILIZATION + ".*" + SET, setting("clone", "utilization"), (78, 0)),
    Named(NEEDLESS, MOVE, MOVED, (108, 0)),                                 # active there, and elsewhere
    Named(NEEDLESS, r"(?=.*[ =]bundle\d)" + MOVE, MOVED, (109, 0)),         # 2.1.5 counts its node too
    Named(NEEDLESS, BAN + ".* (--lifetime|-u)", MOVED, (78, 0)),            # in place of a ban without one
    Named(NEEDLESS, MOVE + ".* (--lifetime|-u).* (--force|-f)",             # the same, which upstream hides
          r"^cib.xml .\S*\[cli-ban-<resource>-on-", (0, 0)),
    Named("timed-ban", r"crm_resource(?=.* (--lifetime|-u))(?=.* --(promoted|master))",
          r"^cib.xml .\S*/rule\[cli-ban-[^]]*\] ", (0, 0)),
    Named(NEEDLESS, PATTERN, STATUS, (105, 0)),
    Named(NEEDLESS, "cibadmin .*--modify .*--xpath", MODIFIED, (105, 0)),   # not the first match
    Named(AS_TYPED, MOVE + r"|crm_resource .*(--clear|-U)\b", PASSED_ON, (0, 0)),
    Named(AS_TYPED, "crm_resource .*(--delete|-D) ", STATUS, (0, 105)),     # of another type
    Named(AS_TYPED, "crm_(attribute|standby) .*(--delete|-D)", STATUS, (0, 109)),   # in two sets
    Named(AS_TYPED, "crm_resource" + UTILIZATION, r"/clone\[.*/utilization|resource-settings"),
    Named(AS_TYPED, "crm_resource" + META + ".*" + DELETE, r"^cib.xml -.*/bundle\[[^]]*\]/meta_attr", (0, 0)),
    Named(AS_TYPED, "crm_resource" + META + ".*(%s|%s)" % (SET, DELETE), STATUS, (105, 109)),  # in two sets
    Named(AS_TYPED, PATTERN + ".* (--update|-v|--delete|-D)", "^cib.xml ./cib/config.*nvpair", (0, 0)),
    Named(AS_TYPED, r"cibadmin(?=.* (-e|--node-path)\b).* (-n|--no-children)\b", "^result"),
    Named(AS_TYPED, r"crm_attribute .*(--id|-i)[ =].* (--delete|-D)", r"^cib.xml \+.*nvpair"),  # not its own
    Named(AS_TYPED, "crm_resource .*--(force-|validate)",       # the cluster's name for a clone
          r'^called (-OCF_RESOURCE_INSTANCE=(clone\d+|\w+:\d+)|\+OCF_RESOURCE_INSTANCE=rsc\d+)$|'
          r'^result (-.* rsc="(clone\d+|\w+:\d+)"|\+.* rsc="(rsc|clone)\d+")', (0, 0)),
    Named("xml-details", "crm_resource .*--digests", r'^result .*/digests .*resource="\w+:\d'),
    Named("replace-keeps-schema", r"^echo '<cib(?![^>]*validate-with)", "^cib.xml ./cib .*validate-with="),
    Named("xml-details", r"crm_resource .*(--query-xml|-q|-w)\b",
          r"^result .\S+/xml (/group\S+)?/\w+\[[^]]*\] |^result \+\S+/resource_config(/clone\S*)?/group"),
    Named("xml-details", "crm_resource .*" + SET, r"^result \+.*/resource-settings", (78, 78)),
)

Verdict = collections.namedtuple("Verdict", "differences names outcome")


def as_typed(pattern, command):
    for key, place in TYPED.items():
        pattern = pattern.replace(key, "(%s)" % "|".join(map(re.escape, re.findall(place, command))))
    return pattern


def knows_node_by_status(theirs, ours):
    """Upstream refuses a cluster node that the nodes section lacks, and Quorate finds its node_state."""
    refused = re.search(r"Could not map name=(\S+) to a UUID", theirs.errors)
    cib = ours.files.get("cib.xml", "")
    return refused and re.search(r'<node_state [^>]*uname="%s"' % re.escape(refused[1]), cib)


def names_bundled_primitive(command, ours):
    """A constraint for it that names a host has no effect, and Quorate refuses to write it."""
    rsc = sharing.typed(command, "--resource", "-r")
    inside = ET.fromstring(ours.files["cib.xml"]).iterfind(".//bundle/primitive")
    return re.search(MOVE + "|" + BAN, command) and any(e.get("id") == rsc for e in inside)


def excuse(command, theirs, ours, differences):
    """The lines that no named difference explains, and the names that explain the others."""
    if ours.status == INVALID_PARAMETER and theirs.status == 0 and names_bundled_primitive(command, ours):
        return [], {AS_TYPED}
    if differences and knows_node_by_status(theirs, ours):
        return [], {NEEDLESS}
    names = set()
    for named in NAMED:
        if re.search(named.command, command) and named.statuses in (None, (theirs.status, ours.status)):
            excused = as_typed(named.lines, command)
            left = [line for line in differences if not re.search(excused, line)]
            names.update([named.name] * (left != differences))
            differences = left
    return differences, names


def run_old(stack, command, files):
    """The outcome with 2.1.5, and whether it has a result. An option that 2.1.5 lacks is left out if it does
    not change what the command does."""
    theirs = stack.run(command, files)
    lacking = re.search(r"Unknown option (--output-as=xml|--score)|option '(--score)'", theirs.errors)
    if not lacking:
        return theirs, True
    return stack.run(command.replace(" " + lacking[lacking.lastindex], ""), files), False


def judge_by_2_1_5(stack, command, files, ours):
    """Without 3.0.0, nothing judges what that version has corrected or added."""
    old, has_result = run_old(stack, command, files)
    is_new = old.status == USAGE and re.search(NEW_COMMAND, command)
    if is_new or compare.crashed(old) or any(re.search(pattern, command) for pattern in CORRECTED):
        return Verdict({}, {"as-in-3-0"}, ours)
    results = compare.results(command, old, ours, "2.1.5") if has_result else []
    results = [line for line in results if not line.startswith(NEW_RESULT)]
    found, names = excuse(command, old, ours, compare.effects(command, old, ours) + results)
    return Verdict({"2.1.5": found}, set(), ours) if found else Verdict({}, names, ours)


def judge(stacks, command, files):
    ours = stacks["Quorate"].run(command, files)
    if compare.crashed(ours):
        return Verdict({"any version": ["status +%d" % ours.status]}, set(), ours)
    found = judge_by_upstream(stacks, command, files, ours)
    if not sharing.concerns(command, files):
        return found
    wrong = sharing.faults(stacks["2.1.5"], command, files, ours)
    names = {AS_TYPED} if found.differences else found.names
    return Verdict({"the command": wrong}, set(), ours) if wrong else Verdict({}, names, ours)


def judge_by_upstream(stacks, command, files, ours):
    if "3.0.0" not in stacks:
        return judge_by_2_1_5(stacks["2.1.5"], command, files, ours)
    new, found, lacking = stacks["3.0.0"].run(command, files), {}, []
    if not compare.crashed(new):
        effects = compare.effects(command, new, ours)
        results = compare.results(command, new, ours, "3.0.0")
        found["3.0.0"], names = excuse(command, new, ours, effects + results)
        if not found["3.0.0"]:
            return Verdict({}, names, ours)
        if any(re.search(pattern, command) for pattern in CORRECTED):
            return Verdict(found, set(), ours)
        # Quorate's results name the API of 3.0.0, so those of 2.1.5 do not excuse a missing element
        lacking = [] if effects else excuse(command, new, ours, compare.lacking_elements(new, ours))[0]
    old, has_result = run_old(stacks["2.1.5"], command, files)
    if compare.crashed(old) or lacking or not has_result and new.status == ours.status and new.output:
        return Verdict(found, set(), ours)
    results = compare.results(command, old, ours, "2.1.5") if has_result else []
    found["2.1.5"], names = excuse(command, old, ours, compare.effects(command, old, ours) + results)
    return Verdict(found, set(), ours) if found["2.1.5"] else Verdict({}, names, ours)
