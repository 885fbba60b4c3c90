#!/usr/bin/env python3
"""The XML results that no binary of upstream is at hand for, those of cibadmin, crm_diff and cibsecret, say
what the text says. On files of the test's own. Speaks TAP."""

import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree

CIB = """<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.1" epoch="1" num_updates="0"
 admin_epoch="0"><configuration><crm_config/><nodes><!-- ]]> --><node id="1" uname="n1"/></nodes><resources>
<primitive id="web" class="lsb" type="web" description="Zoë's &lt;shop&gt;"/></resources><constraints/>
</configuration><status/></cib>"""


def save(name, text):
    with open(name, "w", encoding="utf8") as file:
        file.write(text)
    return name


def run(*words, **variables):
    save("cib.xml", CIB)
    return subprocess.run(words, capture_output=True, stdin=subprocess.DEVNULL, encoding="utf8",
                          errors="replace", timeout=120, env=dict(os.environ, **variables))


def result(tool, *words, **variables):
    done = run(tool, "--output-as=xml", *words, **variables)
    root = ET.fromstring(done.stdout)
    assert root.tag == "pacemaker-result" and root.get("api-version"), done.stdout
    assert root[-1].get("code") == str(done.returncode) and root[-1].get("message"), done.stdout
    return root


def errors(root):
    return "".join(error.text + "\n" for error in root.iter("error"))


def same(element, *words):
    """The exit status, the output (in that element) and the errors are those of the text."""
    text, root = run(*words), result(*words)
    found = int(root[-1].get("code")), root.findtext(element, ""), errors(root)
    assert found == (text.returncode, text.stdout, text.stderr), (words, found, text)
    assert any(found), words


def test_cibadmin_documents():
    same("output", "cibadmin", "-Q")
    same("output", "cibadmin", "-a", "pacemaker-3.7")
    same("output", "cibadmin", "-Q", "-U", "someone", "--show-access=text")
    assert result("cibadmin", "-Q", "-U", "someone", "--show-access=color").findtext("output")


def test_cibadmin_errors():
    same("output", "cibadmin", "-E")
    same("output", "cibadmin", "-Q", "-A", "//nosuch")
    same("output", "cibadmin", "-C", "-X", "<open")
    assert "does not conform" in errors(result("cibadmin", "-C", "-o", "nodes", "-X", "<knot id='k'/>"))
    assert "stray" in errors(result("cibadmin", "-Q", "stray"))


def test_cibadmin_digests_and_paths():
    for option in ("-5", "-6"):
        digest = result("cibadmin", option, "-x", "cib.xml").find("md5-sum").get("digest")
        assert digest + "\n" == run("cibadmin", option, "-x", "cib.xml").stdout
    words = ("cibadmin", "-Q", "-e", "-A", "//node|//primitive")
    paths = [path.get("id") for path in result(*words).iter("xpath-query-path")]
    assert len(paths) == 2 and paths == run(*words).stdout.split()


def test_cibadmin_options():
    nodes = run("cibadmin", "-Q", "-o", "nodes").stdout
    assert result("cibadmin", "-o", "nodes").findtext("output") == nodes
    assert run("cibadmin", "-o", "nodes").stdout == run("cibadmin", "-Q", "-o", "nodes").stdout
    assert run("cibadmin", "-Q", "--sco", "nodes").stdout == nodes
    assert run("cibadmin", "-Q", "-o", "nodes", "--output-to=saved").stdout == ""
    with open("saved", encoding="utf8") as file:
        assert file.read() == nodes
    assert result("cibadmin", "--version").find("version") is not None


def test_crm_diff():
    words = ("crm_diff", "-o", "cib.xml", "-n", save("new.xml", CIB.replace("n1", "n2")))
    same("patchset", *words)
    save("patch.xml", run(*words).stdout)
    same("updated", "crm_diff", "-o", "cib.xml", "-p", "patch.xml")
    same("updated", "crm_diff", "-O", "<cib/>", "-p", "patch.xml")
    same("patchset", "crm_diff", "-o", "cib.xml", "-N", "<open")
    assert [child.tag for child in result("crm_diff", "-o", "cib.xml", "-n", "cib.xml")] == ["status"]


def test_crm_shadow_starts_no_shell_for_xml():
    root = result("crm_shadow", "-c", "copy", SHELL="/bin/false")
    assert root[-1].get("code") == "0" and "CIB_shadow=copy" in root.findtext("instruction")


def test_crm_verify_lists_warnings():
    options = """<crm_config><cluster_property_set id="s">
        <nvpair id="a" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>"""
    twice = '<node id="2" uname="n1"/></nodes>'
    save("doubtful.xml", CIB.replace("<crm_config/>", options).replace("</nodes>", twice))
    lines = errors(result("crm_verify", "-x", "doubtful.xml")).splitlines()
    assert "warning: More than one node entry has name 'n1'" in lines, lines
    assert lines[-1] == "Configuration invalid (with warnings)", lines


def test_cibsecret():
    if os.geteuid() != 0:
        same("secret", "cibsecret", "-C", "get", "web", "password")
        return
    secret = 'Zoë <&> "hidden"\r\n\tmore'
    root = result("cibsecret", "-C", "set", "web", "password", secret)
    assert root[-1].attrib == {"code": "0", "message": "OK"} and "hidden" not in root.get("request")
    assert result("cibsecret", "-C", "get", "web", "password").findtext("secret") == secret
    same("secret", "cibsecret", "-C", "get", "web", "<other>")
    assert errors(result("cibsecret", "frob")) == "ERROR: 'frob' is no command\n"
    assert run("cibsecret", "--output-as", "html", "sync").returncode == 64
    run("cibsecret", "-C", "set", "web", "password", "bell\a")
    assert result("cibsecret", "-C", "get", "web", "password")[-1].get("code") == "65"
    run("cibsecret", "-C", "--output-to", "secret", "get", "web", "password")
    assert os.stat("secret").st_mode & 0o77 == 0 and os.stat("secret").st_size == 6


def main():
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        os.environ.pop("CIB_shadow", None)
        os.environ["PATH"] = tree.source("tools/cib") + os.pathsep + os.environ["PATH"]
        os.environ.update(tree.environment(CIB_file="cib.xml", CIB_shadow_dir=work,
                                           CIBSECRET_DIR=work + "/secrets"))
        return tap.run_steps([(name, test) for name, test in globals().items() if name.startswith("test_")])


if __name__ == "__main__":
    sys.exit(main())
