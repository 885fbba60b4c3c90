#!/usr/bin/env bash
# CIB_file: who has the file open sees the change through it; a crash in the midst of writing leaves a whole
# file; owner, mode, links and compression stay. Files as other systems save them are read alike by all tools.
set -u
. "$(dirname "$0")/../../lib/tap.sh"
make_work
unset CIB_shadow CIB_user CIB_port
export CIB_file=$work/cib.xml PCMK_schema_directory=${PCMK_schema_directory:-$top_builddir/xml}
cibadmin=$(program tools/cibadmin)
on_failure() { ls -la "$work"; }
change() { # name
    "$cibadmin" -M -c -o crm_config -X \
        "<cluster_property_set id=\"s\"><nvpair id=\"$1\" name=\"$1\" value=\"1\"/></cluster_property_set>"
}
sole() { [ "$(ls -A "$work")" = "$1" ]; }

"$cibadmin" -a >"$CIB_file"
chmod 640 "$CIB_file"
chown 65534:65534 "$CIB_file" 2>/dev/null
before=$(stat -c '%a %u %g' "$CIB_file") inode=$(stat -c %i "$CIB_file")
change a && grep -q 'name="a"' "$CIB_file" && [ "$(stat -c '%a %u %g' "$CIB_file")" = "$before" ] &&
    sole cib.xml
result "a change keeps owner and mode and leaves nothing beside the file"

exec 5<"$CIB_file"
inode=$(stat -c %i "$CIB_file")
change b && grep -q 'name="b"' <&5 && [ "$(stat -c %i "$CIB_file")" = "$inode" ] && sole cib.xml
result "who has the file open reads the change"
exec 5<&-

for i in $(seq 60); do
    echo "<nvpair id=\"long$i\" name=\"long$i\" value=\"$(printf %0200d 0)\"/>"
done >"$work/long"
long="<cluster_property_set id=\"s\">$(cat "$work/long")</cluster_property_set>"
rm "$work/long"
"$cibadmin" -M -c -o crm_config -X "$long"
cp -p "$CIB_file" /tmp/$$.before && mv /tmp/$$.before "$work/before"
(ulimit -f 4 -c 0; change c) >/dev/null 2>&1
[ $? != 0 ] && cmp -s "$CIB_file" "$work/before"
result "killed in the midst of writing: the file is as before"
rm -f "$work"/cib.xml.* "$work/before"

mv "$CIB_file" "$work/real.xml" && ln -s real.xml "$CIB_file"
change d && [ -L "$CIB_file" ] && grep -q 'name="d"' "$work/real.xml"
result "a symbolic link stays one"
rm "$CIB_file" && ln "$work/real.xml" "$CIB_file"
change e && grep -q 'name="e"' "$work/real.xml"
result "all names of a file show the change"
rm "$CIB_file" && bzip2 -c "$work/real.xml" >"$work/cib.xml.bz2"
rm "$work/real.xml"
CIB_file=$work/cib.xml.bz2 change f && bzcat "$work/cib.xml.bz2" | grep -q 'name="f"' && sole cib.xml.bz2
result "a compressed file stays compressed"

# ---- as other systems save them ----
"$cibadmin" -a >"$work/plain"
sed -i 's/<nodes\/>/<nodes><node id="1" uname="n1"\/><\/nodes>/' "$work/plain"
declared() { echo '<?xml version="1.0" encoding="utf-8"?>'; cat "$work/plain"; }
mkdir "$work/forms"
{ printf '\xff\xfe'; declared | iconv -f UTF-8 -t UTF-16LE; } >"$work/forms/utf16-little-endian"
{ printf '\xfe\xff'; iconv -f UTF-8 -t UTF-16BE "$work/plain"; } >"$work/forms/utf16-big-endian"
iconv -f UTF-8 -t UTF-16LE "$work/plain" >"$work/forms/utf16-unmarked"
{ printf '\xef\xbb\xbf'; cat "$work/plain"; } >"$work/forms/utf8-byte-order-mark"
{ echo; declared; } >"$work/forms/blank-line-before-declaration"
sed 's/<nodes>/<nodes>\xc2\xa0/' "$work/plain" >"$work/forms/no-break-space"
sed 's/<nodes>/<nodes>hello/' "$work/plain" >"$work/forms/text"
{ cat "$work/plain"; echo Regards; } >"$work/text-after-end"
verified() { "$(program tools/crm_verify)" -x "$1" >/dev/null 2>&1; }
verified "$work/plain"
plainly=$?
statuses() { # FILE: of every way to read it, each once
    local target=$work/target
    cp "$work/plain" "$target"
    {
        CIB_file=$1 "$cibadmin" -Q | grep -q 'uname="n1"'
        echo "${PIPESTATUS[0]}$?"
        CIB_file=$target "$cibadmin" -R -x "$1"
        echo $?0
        "$(program tools/crm_simulate)" -x "$1" >/dev/null
        echo $?0
        verified "$1"
        if [ $? = "$plainly" ]; then echo 00; else echo 10; fi
        "$top_builddir/tools/crm_diff" -o "$1" -n "$work/plain" >/dev/null
        echo $?0
    } 2>/dev/null | sort -u | tr '\n' ' '
}
wrong=
for file in "$work"/forms/*; do
    [ "$(statuses "$file")" = "00 " ] || wrong="$wrong ${file##*/}: $(statuses "$file")"
done
[ -z "$wrong" ]
result "files of other systems are read by all tools${wrong:+ (wrong:$wrong)}"
[[ " $(statuses "$work/text-after-end")" != *" 00 "* ]]
result "text after the end is refused by all of them"
"$cibadmin" -a | sed 's/crm_feature_set="[^"]*"/crm_feature_set="3.99.0"/' >"$work/later"
"$cibadmin" -a >"$CIB_file"
"$cibadmin" -R -x "$work/later" && change a && grep -q 'crm_feature_set="3.99.0"' "$CIB_file"
result "a file of any feature set can be changed, and keeps it"
"$cibadmin" -M -X '<nvpair id="a" value="value++"/>' && grep -q 'name="a" value="2"' "$CIB_file"
result "the library asks for values to be counted up"
"$cibadmin" -M -X '<nvpair id="a" value="x&#9;y&#10;z"/>' && change b &&
    "$cibadmin" -Q | grep -q 'value="x&#x09;y&#x0A;z"'
result "a tab and a newline in a value are kept"
commented() {
    "$cibadmin" -C -o resources -X \
        "<resources><!-- why --><primitive id='$1' class='lsb' type='t'/></resources>"
}
commented one && commented two && [ "$(grep -c -e '<!-- why -->' "$CIB_file")" = 2 ] &&
    "$cibadmin" -a >"$CIB_file" && commented one && commented two &&
    [ "$(grep -c -e '<!-- why -->' "$CIB_file")" = 2 ]
result "comments in what is created are kept, also under the feature set of 2.1.5"
(unset PCMK_schema_directory && change c && ! "$cibadmin" -C -o resources -X '<nonsense id="n"/>' 2>/dev/null)
result "a tool that is not installed, and not told where the schemas are, finds those of the build tree"
finish
