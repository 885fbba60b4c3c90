"""The routine in which location constraints with roles meet the fence device."""
from step import LAB, Step

NAME = "device-role"
# The exit status says whether the node's fencer has the device
HAS_DEVICE = "stonith_admin --list-registered | grep -qx power"


def ban(admin, role, spared, subject):
    """Of that role, or with None of all, from all nodes but one."""
    rule = ('<rule id="{0}-rule" {1} score="-INFINITY">'
            '<expression id="{0}-node" attribute="#uname" operation="ne" value="{2}"/>'
            '<expression id="{0}-cluster" attribute="#cluster-name" operation="eq" value="twin"/>'
            '</rule>').format(NAME, 'role="%s"' % role if role else "", spared)
    xml = '<rsc_location id="%s" %s>%s</rsc_location>' % (NAME, subject, rule)
    return admin.types("ban role", "cibadmin --create -o constraints --xml-text '%s'" % xml)


def ask_fencers(admin):
    return Step("list devices", [(node, HAS_DEVICE) for node in admin.members()])


def lift(admin):
    return admin.types("ban role", "cibadmin --delete --xml-text '<rsc_location id=\"%s\"/>'" % NAME)


def red_health(admin, node):
    """It would ban the device, but the fencers keep theirs until a resource or a constraint changes."""
    settings = (("--name node-health-strategy", "migrate-on-red"),
                ("--node %s --name '#health-disk'" % node, "red"))
    yield admin.types("health", "; ".join("crm_attribute %s --update %s" % pair for pair in settings))
    yield ask_fencers(admin)
    yield admin.types("health", "; ".join("crm_attribute %s --delete" % name for name, _ in settings))


def roles_on_fence_device(admin):
    """A ban of the promoted role leaves the device to the others, which need it when the spared node loses
    power. A ban without a role takes it away. The role Started is left to the twin test on files, because
    Pacemaker 2.1.5 ignores such a rule and 3.0 applies it."""
    spared = admin.member()
    yield from red_health(admin, spared)
    if admin.chance(0.5):
        yield ban(admin, None, spared, 'rsc="power"')
        yield ask_fencers(admin)
        yield lift(admin)
    yield ban(admin, admin.pick(["Promoted", "Master"]), spared,
              admin.pick(['rsc="power"', 'rsc-pattern="^p"', 'rsc-pattern=".*"']))
    yield ask_fencers(admin)
    yield Step("power cut", [(LAB, "power-off " + spared)])
    yield lift(admin)
