"""Makes commands in spellings that no help text names. An option gets the key words of the command's other
options, in three letter cases. Options come twice, joined, and in any order."""
import collections
import shlex

import grammar

# always: the options of each command, with $WORD as in commands.txt. flags: letters without a value.
# takers: the options that take one of the words.
Tool = collections.namedtuple("Tool", "name always flags takers words")
SECTIONS = "reboot forever status nodes crm_config rsc_defaults tickets"
TOOLS = (
    Tool("crm_attribute", "-N $NODE,-n $ATTRIBUTE", "GDqz", "-t -l --type --lifetime", SECTIONS),
    Tool("crm_attribute", "-N $NODE,-n $ATTRIBUTE,-v 7", "qz", "-t -l --type --lifetime", SECTIONS),
    Tool("OCF_RESKEY_CRM_meta_on_node=ash crm_attribute", "-n $ATTRIBUTE,-l reboot,--query", "q",
         "-N -U --node-uname -d", "auto localhost elm reboot"),
    Tool("crm_standby", "-N $NODE", "GDq", "-l --lifetime -v", "reboot forever status on"),
    Tool("crm_master", "-N $NODE,-r $RSC,-v 7", "GDq", "-l --lifetime", "reboot forever status nodes"),
    Tool("crm_mon", "-X", "1rnfAocDX", "-I -U --include --exclude --node --resource",
         "all none default nodes resources bans summary attributes *"),
    Tool("cibadmin", "-Q", "Qlns", "-o --scope", "all nodes status resources configuration tickets"),
    Tool("crm_resource", "-r $TOP,-g priority", "mzQf", "-t -g --get-parameter", "primitive target-role cpu"),
    Tool("crm_ticket", "-t $TICKET,-f", "sagr", "-G -D -d", "granted standby true"),
)


def joined(rng, options):
    """At times a letter is joined to the flags before it, or a value to its option."""
    words, after_flag = [], False
    for name, *values in options:
        is_letter = len(name) == 2
        if is_letter and after_flag and rng.random() < 0.6:
            words[-1] += name[1]
        else:
            words.append(name)
        if values and rng.random() < 0.3:
            words[-1] += ("" if is_letter else "=") + values[0]
        else:
            words += values
        after_flag = is_letter and not values
    return words


def command(rng, cib):
    tool, names = rng.choice(TOOLS), grammar.Words(rng, cib)
    options = [[getattr(names, word[1:])()[0] if word[0] == "$" else word for word in option.split()]
               for option in tool.always.split(",")]
    options += [["-" + letter] for letter in rng.choices(tool.flags, k=rng.randint(0, 3))]
    for taker in rng.choices(tool.takers.split(), k=rng.randint(1, 2)):
        case = rng.choice((str.lower, str.upper, str.capitalize))
        options.append([taker, case(rng.choice(tool.words.split()))])
    rng.shuffle(options)
    return "%s %s" % (tool.name, shlex.join(joined(rng, options)))
