#!/usr/bin/env bash
# The CIB's folder goes from Pacemaker 2.1.5 or Pacemaker 3.0 to Quorate and back, with values that they spell
# differently. Speaks TAP.
# check: rest long, 40 s
set -u
. "$(dirname "$0")/../../lib/tap.sh"

if [ "${1-}" != --inside ]; then
    find_upstream && find_upstream 13 || skip_all "Debian's packages cannot be had"
    exec "$here/../private.sh" bash "$0" --inside
fi

dir=/var/lib/pacemaker/cib
export PCMK_schema_directory=$top_builddir/xml PCMK_logfile=/var/log/pacemaker/cib.log
unset CIB_file CIB_shadow
chown -R hacluster:haclient /var/log/pacemaker /var/lib/pacemaker

on_failure() { tail -n 8 $PCMK_logfile; cat $dir/cib.xml; }

cibadmin() { "$top_builddir/tools/cibadmin" "$@"; }
configuration() { cibadmin -Q -o configuration; }
eventually() { while_alive "$daemon" 15 quietly "$@"; }

inode() { stat -c %i $dir/cib.xml 2>/dev/null; }
written_since() {
    [ "$(inode)" != "$1" ] && ! compgen -G "$dir/cib.??????" && ! compgen -G "$dir/.cib.new-*"
}

# The daemons write the configuration when they have started; that of 3.0.0 does so only in a cluster.
start() { # version
    local old
    old=$(inode)
    running=$1
    case $1 in
    present) "$(program cib/pacemaker-based)" -s -r $dir & ;;
    2.1.5) "$debian12/pacemaker-based" -s -w -r $dir 2>/dev/null & ;;
    3.0.0) "$debian13/pacemaker-based" -s -r $dir 2>/dev/null & ;;
    esac
    daemon=$!
    eventually configuration && { [ "$1" = 3.0.0 ] || eventually written_since "$old"; }
}

stop() {
    kill "$daemon"
    wait "$daemon"
}

# Without a cluster upstream's daemon takes no change. Its cibadmin then writes and signs the same file.
add() { # id, description
    local oracle old
    local request=(-C -o resources -X "<primitive id='$1' class='lsb' type='t' description=\"$2\"/>")
    case $running in
    2.1.5) oracle=$debian12 ;;
    3.0.0) oracle=$debian13 ;;
    *)
        old=$(inode)
        cibadmin "${request[@]}" && eventually written_since "$old"
        return
        ;;
    esac
    stop
    CIB_file=$dir/cib.xml "$oracle/cibadmin" "${request[@]}" && start "$running" &&
        configuration | grep -q "id=\"$1\""
}

remove() { cibadmin -D -X "<primitive id='$1'/>"; }
has() { [ "$(configuration)" = "$1" ] && ! compgen -G "$dir/cib.auto.*" >/dev/null; }

# With only that version of the history left, this version starts from it.
opens_backup() { # file
    local status
    mv $dir $dir.whole && install -d -o hacluster -g haclient -m 750 $dir && cp -a "$dir.whole/$1"* $dir &&
        start present && grep -q "Using the earlier configuration $dir/$1" $PCMK_logfile &&
        has "$(CIB_file=$dir.whole/$1 configuration)"
    status=$?
    stop
    rm -rf $dir && mv $dir.whole $dir
    return $status
}

opens_history() {
    local file
    for file in "$dir"/cib-*.raw; do
        opens_backup "${file##*/}" || return 1
    done
}

plan 10
for version in 2.1.5 3.0.0; do
    rm -rf $dir $PCMK_logfile
    install -d -o hacluster -g haclient -m 750 $dir
    cibadmin --empty >$dir/cib.xml
    chown hacluster:haclient $dir/cib.xml
    awkward="&amp; Zo&#235;'s &quot;x&quot;"
    [ "$version" != 2.1.5 ] || awkward="&amp; Zo&#235;'s"        # it cannot store the quotes there

    start "$version" && add a "the shop's" && add b 'one&#9;two&#10;three' && add c "$awkward"
    stop
    # what that version itself makes of its file
    start "$version" && before=$(configuration) && [ -s $dir/cib.xml.sig ] &&
        [ "$(grep -c '<primitive' <<<"$before")" = 3 ]
    result "$version stores and signs"
    stop
    history=$(sha256sum $dir/cib-*.raw*)

    opens_history
    result "every file of its history opens"

    start present && has "$before" && add e "it's&#9;new" && sha256sum --quiet -c <<<"$history" &&
        [ ! -e $dir/cib.xml.sig ] && tail -n 1 $dir/cib.xml | grep -q '^<!-- signature '
    result "its configuration opens whole, and the signature moves into the file"
    before=$(configuration)
    stop

    # 2.1.5 sends its substitute for the tab
    [ "$version" = 3.0.0 ] || before=${before//'&#x09;'/    }
    start "$version" && has "$before" && add f plain
    result "$version starts from such a file, and writes the next"
    stop

    start present && remove a && remove b && remove c && remove e && add g plain && [ -s $dir/cib.xml.sig ] &&
        before=$(configuration)
    stop
    start "$version" && has "$before" && add h plain
    result "$version starts from a file with cib.xml.sig, and writes the next"
    stop
done
finish
