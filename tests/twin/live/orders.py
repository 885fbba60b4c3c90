"""Single commands. Each function draws its subjects, and returns the command's spellings in pcs, crmsh and
the plain tools."""
from lib import cibs

import baseline
from admin import Impossible
from baseline import AGENT

MOST_PRIMITIVES = 10


def create_xml(section, xml):
    return "cibadmin --create --scope %s --xml-text '%s'" % (section, xml)


def edit(script):
    """The configuration goes through sed, as it would through an editor."""
    return "cibadmin -Q -o configuration | sed '%s' | cibadmin --replace -o configuration --xml-pipe" % script


# ---- structure ----

def create(admin):
    if len(admin.elements("/primitive")) >= MOST_PRIMITIVES:
        raise Impossible
    name = admin.new_name()
    return ["pcs resource create %s %s service=s-%s op monitor interval=2s" % (name, AGENT, name),
            "crm configure primitive %s %s params service=s-%s op monitor interval=2s" % (name, AGENT, name),
            create_xml("resources", baseline.primitive(name))]


def create_clone(admin):
    if len(admin.elements("/primitive")) >= MOST_PRIMITIVES:
        raise Impossible
    name = admin.new_name()
    pcs = "pcs resource create %s %s service=s-%s op monitor interval=2s " % (name, AGENT, name)
    return [pcs + "clone clone-max=2", pcs + "monitor interval=3s role=Promoted promotable",
            create_xml("resources", cibs.clone(name + "-clone", baseline.primitive(name),
                                               globally_unique="true"))]


def delete(admin):
    name = admin.resource()
    tag = admin.view.cib.find(".//resources//*[@id='%s']" % name).tag
    return ["pcs resource delete " + name, "crm --force configure delete " + name,
            "crm_resource --delete -r %s -t %s" % (name, tag)]


def rename(admin):
    old = admin.resource() if admin.chance(0.3) else admin.primitive()
    new = admin.new_name(old[0]) + "-clone" * old.endswith("-clone")
    return ["crm --force configure rename %s %s" % (old, new)] + [edit('s/"%s"/"%s"/g' % (old, new))] * 2


def group(admin):
    name, new = admin.resource("primitive"), admin.new_name()
    existing = [element.get("id") for element in admin.elements("group")]
    return ["pcs resource group add %s %s" % (new, name), "crm configure group %s %s" % (new, name)] + [
        spelling % (old, name) for old in existing[:1]
        for spelling in ("pcs resource group add %s %s", "crm configure modgroup %s add %s")]


def ungroup(admin):
    element = admin.pick(admin.elements("group"))
    name, member = element.get("id"), admin.pick(element.findall("primitive")).get("id")
    return ["pcs resource ungroup " + name, "pcs resource group remove %s %s" % (name, member),
            "crm configure modgroup %s remove %s" % (name, member)]


def clone(admin):
    name = admin.resource("primitive", "group")
    return ["pcs resource clone " + name, "pcs resource clone %s globally-unique=true" % name,
            "crm configure clone %s-clone %s meta interleave=true" % (name, name)]


def unclone(admin):
    return ["pcs resource unclone " + admin.resource("clone")]


def set_meta(name, key, value):
    return ["pcs resource meta %s %s=%s" % (name, key, value),
            "crm resource meta %s set %s %s" % (name, key, value),
            "crm_resource -r %s --meta --set-parameter %s --parameter-value %s" % (name, key, value)]


def clone_option(admin):
    element = admin.pick(admin.elements("clone"))
    unique = element.find("meta_attributes/nvpair[@name='globally-unique'][@value='true']") is not None
    return set_meta(element.get("id"), *admin.pick([("globally-unique", "false" if unique else "true"),
                                                    ("clone-max", admin.pick("123"))]))


def meta_attribute(admin):
    return set_meta(admin.resource(), *admin.pick([("resource-stickiness", 1000), ("migration-threshold", 1),
                                                   ("priority", 5), ("multiple-active", "stop_only")]))


def parameter(admin):
    words = admin.primitive(), admin.pick(["colour", "level"]), admin.random.randrange(100)
    return ["pcs resource update %s %s=%d" % words, "crm resource param %s set %s %d" % words,
            "crm_resource -r %s --set-parameter %s --parameter-value %d" % words]


def operation(admin):
    element = admin.pick(admin.elements("/primitive"))
    name, op = element.get("id"), admin.pick(element.findall("operations/op[@name='monitor']")).get("id")
    return ["pcs resource update %s op monitor interval=1s" % name,
            "pcs resource op add %s monitor interval=4s OCF_CHECK_LEVEL=10" % name,
            "pcs resource op remove " + op, "crm configure monitor %s 5s:60s" % name,
            "cibadmin --modify --xml-text '<op id=\"%s\" timeout=\"70s\"/>'" % op,
            "cibadmin --modify --xml-text '<op id=\"%s\" enabled=\"false\"/>'" % op]


def location(admin):
    name, node, score = admin.top(), admin.node(), admin.pick(["700", "-700", "INFINITY", "-INFINITY"])
    new = admin.new_name("l")
    return ["pcs constraint location add %s %s %s %s" % (new, name, node, score),
            "crm configure location %s %s %s: %s" % (new, name, score, node),
            create_xml("constraints", '<rsc_location id="%s" rsc="%s" node="%s" score="%s"/>' %
                       (new, name, node, score))]


def related(admin):
    """Two resources, in an order that cannot make a cycle."""
    first = admin.top()
    return sorted([first, admin.pick(e.get("id") for e in admin.elements("*") if e.get("id") != first)])


def order(admin):
    (first, then), new = related(admin), admin.new_name("o")
    return ["pcs constraint order %s then %s" % (first, then),
            "crm configure order %s Mandatory: %s %s" % (new, first, then),
            create_xml("constraints", '<rsc_order id="%s" first="%s" then="%s"/>' % (new, first, then))]


def colocation(admin):
    (primary, dependent), new = related(admin), admin.new_name("w")
    score = admin.pick(["INFINITY", "INFINITY", "-INFINITY", "900"])
    return ["pcs constraint colocation add %s with %s %s" % (dependent, primary, score),
            "crm configure colocation %s %s: %s %s" % (new, score, dependent, primary),
            create_xml("constraints", '<rsc_colocation id="%s" rsc="%s" with-rsc="%s" score="%s"/>' %
                       (new, dependent, primary, score))]


def drop_constraint(admin):
    name = admin.constraint()
    return ["pcs constraint delete " + name, "crm configure delete " + name,
            "cibadmin --delete --xpath '//constraints/*[@id=\"%s\"]'" % name]


def replace_section(admin):
    section = admin.pick(["resources", "constraints", "nodes", "crm_config", "configuration"])
    nodes = "".join('<node id="%s" uname="%s"/>' % (name[-1], name) for name in baseline.MEMBERS
                    if name in admin.view.nodes())
    defaults = cibs.pairs("meta_attributes", "rsc-options", {"migration-threshold": admin.pick("123")})
    return ["cibadmin -Q -o {0} | cibadmin --replace -o {0} --xml-pipe".format(section),
            "cibadmin --query >whole.xml; cibadmin --replace --xml-file whole.xml",
            "cibadmin --replace -o nodes --xml-text '<nodes>%s</nodes>'" % nodes,
            "cibadmin --modify --allow-create -o configuration --xml-text "
            "'<configuration><rsc_defaults>%s</rsc_defaults></configuration>'" % defaults]


# ---- operation ----

def disable(admin):
    name = admin.resource()
    return ["pcs resource disable " + name, "crm resource stop " + name,
            set_meta(name, "target-role", "Stopped")[-1]]


def enable(admin):
    name = admin.pick(e.get("id") for e in admin.elements("/*")
                      if e.find("meta_attributes/nvpair[@value='Stopped']") is not None)
    return ["pcs resource enable " + name, "crm resource start " + name,
            "crm_resource -r %s --meta --delete-parameter target-role" % name]


def restart(admin):
    name = admin.top()
    return ["pcs resource restart %s --wait=100" % name, "crm resource restart " + name,
            "crm_resource --restart -r %s --timeout 100s" % name]


def move(admin):
    words = admin.top(), admin.node()
    return [spelling % words for spelling in (
        "pcs resource move-with-constraint %s %s", "pcs resource ban %s %s", "crm resource move %s %s",
        "crm resource ban %s %s", "crm_resource --move -r %s -N %s", "crm_resource --ban -r %s -N %s")]


def clear(admin):
    name = admin.pick(e.get("rsc") for e in admin.view.cib.iter("rsc_location") if e.get("id")[:4] == "cli-")
    return ["pcs resource clear " + name, "crm resource clear " + name, "crm_resource --clear -r " + name]


def forget(admin, verb, name, node):
    """A cleanup or refresh, of a resource or all, on a node or all."""
    spellings = [program + verb + (by_name + name if name else "") + (by_node + node if node else "")
                 for program, by_name, by_node in (("pcs resource ", " ", " node="),
                                                   ("crm_resource --", " -r ", " -N "))]
    if name:
        spellings += ["crm resource %s %s %s" % (verb, name, node or ""), spellings[1] + " --force"]
    elif not node:
        spellings.append("crm resource " + verb)
    return spellings


def scope(admin):
    return admin.chance(0.6) and admin.resource(), admin.chance(0.4) and admin.node()


def refresh(admin, *where):
    return forget(admin, "refresh", *where or scope(admin))


def cleanup(admin, *where):
    name, node = where or scope(admin)
    spellings = forget(admin, "cleanup", name, node)
    if name and node:
        spellings += ["crm_failcount --delete -r %s -N %s" % (name, node),
                      spellings[1] + " --operation monitor --interval 2s"]
    return spellings


def option(_, name, value):
    return ["pcs property set %s=%s" % (name, value), "crm --force configure property %s=%s" % (name, value),
            "crm_attribute --name %s --update %s" % (name, value)]


def node_maintenance(_, node, on):
    return ["pcs node %s %s" % ("maintenance" if on else "unmaintenance", node),
            "crm --force node %s %s" % ("maintenance" if on else "ready", node),
            "crm_attribute --node %s --name maintenance --update %s" % (node, "true" if on else "false")]


def manage(_, name, on):
    verb = "manage" if on else "unmanage"
    return ["pcs resource %s %s" % (verb, name), "pcs resource %s %s --monitor" % (verb, name),
            "crm resource %s %s" % (verb, name), set_meta(name, "is-managed", "true" if on else "false")[-1]]


def standby(_, node, on):
    return ["pcs node %s %s" % ("standby" if on else "unstandby", node),
            "crm node %s %s" % ("standby" if on else "online", node),
            "crm_standby --node %s %s" % (node, "--update on" if on else "--delete")]


# What can be typed on a file, too
EDITS = [create, parameter, location, order, colocation, meta_attribute, disable]
STRUCTURE = EDITS + [create_clone, delete, rename, group, ungroup, clone, unclone, clone_option, operation,
                     drop_constraint, replace_section]
OPERATION = [enable, enable, move, clear, refresh, refresh, cleanup]
