# Quorate for Enterprise Linux 9 and 10, Fedora and SUSE. doc/platforms.md has the commands, and says how far
# this file is tested. It uses no macro that only one distribution defines.

# quorate-web needs libmicrohttpd 0.9.75, which Enterprise Linux may lack: "--with web" builds it there.
%if 0%{?rhel}
%bcond_with web
%else
%bcond_without web
%endif
%bcond_without nozzle

# The build needs GCC 16, or with "--with clang" Clang 22. The gcc of Enterprise Linux and SUSE is older.
%if 0%{?rhel} || 0%{?suse_version}
%bcond_without clang
%else
%bcond_with clang
%endif
%if %{with clang}
# Red Hat's macros then choose flags that Clang knows.
%global toolchain clang
%endif

# SLES 15's python3 is too old, and it ships a newer one under another name.
%if 0%{?suse_version} && 0%{?suse_version} < 1600
%global sles15 1
%else
%global sles15 0
%endif

# What each system builds into its own Pacemaker, so that a cluster keeps it.
%global concurrent_fencing true
%global sbd_sync true
%global stickiness 1
%if %{sles15}
%global daemon_id 90
%else
%global daemon_id 189
%endif

# The versions that Quorate is interchangeable with
%global corosync_version 3.1.7
# pcs 0.12 requires 3.0.0 or later, and pcs 0.11 of Enterprise Linux 9 an earlier one
%if 0%{?fedora} || 0%{?rhel} >= 10
%global pacemaker_version 3.0.0
%else
%global pacemaker_version 2.1.5
%endif

%global systemd_dir %{_prefix}/lib/systemd/system
%global sysusers_dir %{_prefix}/lib/sysusers.d
%global tmpfiles_dir %{_prefix}/lib/tmpfiles.d
%global config_dir %{_sysconfdir}/sysconfig
%global ocf_dir %{_prefix}/lib/ocf
%global manual_dir %{_defaultdocdir}/%{name}

# In the order of stopping: the resource manager first hands its resources to the other nodes.
%global units crm_mon pacemaker pacemaker_remote corosync-notifyd corosync
# What was enabled and running before Quorate replaced upstream's packages
%global handover /run/quorate-handover

# Quorate's libstonithd has only the two functions that dlm_stonith loads. It must not satisfy a package that
# links with Pacemaker's library of the same name.
%global __provides_exclude_from ^%{_libdir}/quorate/

# No test has run on a build with link-time optimization.
%global _lto_cflags %{nil}

# Conflicts, not Obsoletes: a routine update must never change the cluster stack of a node.
%define replaces() %{expand:
Provides:       %1 = %2
Conflicts:      %1
}
%define replaces_by_name() %{expand:
Provides:       %1 = %2
Conflicts:      %1 < 1:0
}

Name:           quorate
# "make dist" writes the version of configure.ac here.
Version:        0
# --define "snapshot NUMBER" makes the packages of a later commit upgrade those of an earlier one.
Release:        1%{?snapshot:.%{snapshot}}%{?dist}
Summary:        High-availability cluster: membership, quorum and resource manager
# The owner of the project has not chosen a licence. Until then nobody else may pass these packages on.
License:        none-yet
Source0:        %{name}-%{version}.tar.xz

%if %{with clang}
BuildRequires:  clang >= 22
%else
BuildRequires:  gcc >= 16
%endif
%if %{sles15}
BuildRequires:  python311
%else
BuildRequires:  python3 >= 3.9
%endif
BuildRequires:  make
BuildRequires:  pam-devel
BuildRequires:  pkgconfig(bzip2)
BuildRequires:  pkgconfig(cmocka)
BuildRequires:  pkgconfig(glib-2.0) >= 2.68
BuildRequires:  pkgconfig(gnutls) >= 3.7
BuildRequires:  pkgconfig(libcurl) >= 7.66
BuildRequires:  pkgconfig(libknet) >= 1.20
BuildRequires:  pkgconfig(libqb) >= 2.0.5
BuildRequires:  pkgconfig(libsystemd)
BuildRequires:  pkgconfig(libxml-2.0)
BuildRequires:  pkgconfig(libxslt)
BuildRequires:  pkgconfig(ncurses)
BuildRequires:  pkgconfig(uuid)
BuildRequires:  pkgconfig(jansson) >= 2.13
%if %{with web}
BuildRequires:  pkgconfig(libmicrohttpd) >= 0.9.75
%endif
%if %{with nozzle}
BuildRequires:  %{?suse_version:libtool}%{!?suse_version:libtool-ltdl-devel}
BuildRequires:  pkgconfig(libnozzle)
# loaded only when a nozzle device is configured
Recommends:     libnozzle1
%endif

%if %{sles15}
Requires:       python311
%endif
Requires:       bzip2
Requires:       resource-agents
# libknet encrypts the ring with NSS, through a plugin
Requires:       libknet1-crypto-nss-plugin
%if 0%{?suse_version}
Requires:       dbus-service
Requires:       iproute2
Requires:       mozilla-nss
Requires:       procps
%else
Requires:       dbus
Requires:       iproute
Requires:       nss
Requires:       procps-ng
%endif
Requires(post): systemd
Requires(preun): systemd
Requires(posttrans): systemd
Recommends:     libknet1-plugins-all
Recommends:     curl
Recommends:     logrotate
Recommends:     corosync >= 1:0
Recommends:     pacemaker >= 1:0
Suggests:       fence-agents-all

%replaces_by_name corosync %{corosync_version}
%replaces_by_name pacemaker %{pacemaker_version}
%replaces_by_name pacemaker-cli %{pacemaker_version}
%replaces_by_name pacemaker-remote %{pacemaker_version}
Provides:       pcmk-cluster-manager = %{pacemaker_version}
%if 0%{?suse_version}
Provides:       pacemaker-ticket-support = 2.0
%replaces corosync-libs %{corosync_version}
%replaces libcfg7 %{corosync_version}
%replaces libcmap4 %{corosync_version}
%replaces libcorosync_common4 %{corosync_version}
%replaces libcpg4 %{corosync_version}
%replaces libquorum5 %{corosync_version}
%replaces libsam4 %{corosync_version}
%replaces libvotequorum8 %{corosync_version}
%else
%replaces corosynclib %{corosync_version}
Provides:       corosynclib%{?_isa} = %{corosync_version}
%endif
# Without a version, so that any release of Pacemaker's libraries can stay installed: sbd links with them.
Provides:       pacemaker-schemas
Conflicts:      pacemaker-schemas

%description
Quorate keeps services running on one node of a cluster when others fail:
it starts, stops, monitors, moves and fences them.

It takes the places of Corosync and Pacemaker, and works with their clients,
agents and configuration files.

%package devel
Summary:        Headers and link libraries for clients of the cluster engine
Requires:       %{name}%{?_isa} = %{version}-%{release}
Requires:       pkgconfig(libqb)
%if 0%{?suse_version}
%replaces corosync-devel %{corosync_version}
%replaces libcorosync-devel %{corosync_version}
%else
%replaces corosynclib-devel %{corosync_version}
%endif

%description devel
For programs that use process groups, the configuration map, quorum and
membership of a cluster: libcpg, libcmap, libcfg, libquorum, libvotequorum
and libsam.

%if %{with web}
%package web
Summary:        The cluster in a browser
Requires:       %{name}%{?_isa} = %{version}-%{release}
Requires(post): systemd
Requires(preun): systemd

%description web
Shows nodes and services live, explains why a service is where it is, and
analyses what an action or a failure would lead to.

It runs on any node, for members of the group haclient, once it has been
enabled: systemctl enable --now quorate-web
%endif

# crmsh asks "rpm -q" for upstream's names, and dnf and zypper prefer a package that has a name to one that
# provides it. So there are empty packages of these names. Their epoch makes them newer than any of upstream's,
# and spares them the conflict.
%define name_package() %{expand:
%package -n %1
Summary:        Empty package that installs Quorate in place of %1
Epoch:          1
Version:        %2+quorate%{quorate_version}
BuildArch:      noarch
Requires:       quorate >= %{quorate_version}

%description -n %1
This is not upstream's %1. It lets roles, modules and tools
that ask for a package of that name find Quorate, instead of removing it.
}

# These come last, because each changes the macro "version".
%global quorate_version %{version}
%name_package corosync %{corosync_version}
%name_package pacemaker %{pacemaker_version}
%name_package pacemaker-cli %{pacemaker_version}
%name_package pacemaker-remote %{pacemaker_version}

%prep
%setup -q -n %{name}-%{quorate_version}

%build
# libtool would otherwise take lib64 for a private folder, and put it into each program as a run path
export LT_SYS_LIBRARY_PATH=%{_libdir}:
%configure \
%if %{with clang}
    CC=clang \
%endif
%if %{sles15}
    PYTHON=%{_bindir}/python3.11 \
    --enable-node-utilization-link \
%endif
    --with-concurrent-fencing-default=%{concurrent_fencing} \
    --with-sbd-sync-default=%{sbd_sync} \
    --with-resource-stickiness-default=%{stickiness} \
    --with-daemon-user-id=%{daemon_id} \
    --with-daemon-group-id=%{daemon_id} \
    --enable-crm-mon-service \
    --docdir=%{manual_dir} \
    --with-systemdsystemunitdir=%{systemd_dir} \
    --with-configdir=%{config_dir} \
    --with-stonith-plugin-dir=%{_libdir}/stonith/plugins \
%if 0%{?suse_version}
    --with-pam-style=suse \
    --with-nagios-plugin-dir=%{_prefix}/lib/nagios/plugins \
%else
    --with-pam-style=redhat \
    --with-nagios-plugin-dir=%{_libdir}/nagios/plugins \
%endif
    --%{?with_nozzle:enable}%{!?with_nozzle:disable}-nozzle \
    --%{?with_web:enable}%{!?with_web:disable}-web
%make_build

%install
%make_install
find %{buildroot} -name '*.la' -delete
# pcs writes this folder into corosync.conf on these systems
echo 'd %{_localstatedir}/log/cluster - - - -' >>%{buildroot}%{tmpfiles_dir}/quorate.conf
sed -i 's|^/var/log/corosync/corosync.log|& /var/log/cluster/corosync.log|' %{buildroot}%{_sysconfdir}/logrotate.d/corosync*
sed -i '/^logdir=/s|/corosync$|/cluster|' %{buildroot}%{_libdir}/pkgconfig/corosync.pc
# rpm derives the dependency on an interpreter from its path
grep -rlIZ '^#!/usr/bin/env ' %{buildroot} | xargs -0r sed -i '1s|^#!/usr/bin/env |#!/usr/bin/|'

%check
%make_build quickcheck

# An upgrade ($1 > 1) stops and restarts nothing. A first installation enables and starts nothing, unless it
# replaces upstream's packages. Those are erased after this one is unpacked, and may disable the units then.
%pre
if [ "$1" = 1 ] && [ -d /run/systemd/system ]; then
    mkdir -p %{handover}
    for unit in %{units}; do
        if systemctl -q is-enabled $unit.service 2>/dev/null; then
            touch %{handover}/$unit.enable
        fi
        if systemctl -q is-active $unit.service; then
            touch %{handover}/$unit.start
        fi
    done
    for unit in %{units}; do
        if [ -e %{handover}/$unit.start ]; then
            systemctl stop $unit.service || exit 1
        fi
    done
fi

%post
/sbin/ldconfig
systemd-sysusers quorate.conf
if [ "$1" -gt 1 ] && systemctl -q is-active corosync.service pacemaker_remote.service 2>/dev/null; then
    echo "quorate: the running daemons are still those of the previous version. When it suits you, on one"
    echo "node after the other: systemctl stop pacemaker corosync; systemctl start corosync pacemaker"
fi

# Only now, because the packages that were erased take their empty folders with them.
%posttrans
systemd-tmpfiles --create quorate.conf || :
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    for action in enable start; do
        for unit in corosync corosync-notifyd pacemaker pacemaker_remote crm_mon; do
            if [ -e %{handover}/$unit.$action ]; then
                systemctl $action $unit.service || :
            fi
        done
    done
    rm -rf %{handover}
fi

%preun
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    for unit in %{units}; do
        systemctl stop $unit.service || :
    done
fi

# A unit that another package has taken over stays enabled. Configuration, keys and the CIB always stay.
%postun
/sbin/ldconfig
if [ "$1" = 0 ]; then
    for unit in %{units}; do
        if [ ! -e %{systemd_dir}/$unit.service ]; then
            find %{_sysconfdir}/systemd/system -lname "*/$unit.service" -xtype l -delete || :
        fi
    done
    if [ -d /run/systemd/system ]; then
        systemctl daemon-reload || :
    fi
fi

%if %{with web}
%post web
systemd-sysusers quorate-web.conf
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    systemctl try-restart quorate-web.service || :
fi

%preun web
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl disable --now quorate-web.service || :
fi
%endif

%files
%doc %{manual_dir}
%dir %{_sysconfdir}/corosync
%config %{_sysconfdir}/corosync/corosync.conf.example
%config(noreplace) %{_sysconfdir}/dbus-1/system.d/corosync-signals.conf
%config %{_sysconfdir}/ld.so.conf.d/zz-quorate.conf
%config(noreplace) %{_sysconfdir}/logrotate.d/*
%config(noreplace) %{config_dir}/corosync*
%config(noreplace) %{config_dir}/crm_mon
%config(noreplace) %{config_dir}/pacemaker
%{_bindir}/corosync-blackbox
%{_sbindir}/[!q]*
%{_sbindir}/quorate-check
%{_sbindir}/quorate-roll
%{_sbindir}/quorate
%{_sbindir}/quorate-test-agent
%dir %{_datadir}/bash-completion
%dir %{_datadir}/bash-completion/completions
%{_datadir}/bash-completion/completions/quorate
%{_libdir}/lib*.so.*
%{_libdir}/quorate/
%{_libexecdir}/pacemaker/
%dir %{ocf_dir}
%dir %{ocf_dir}/resource.d
%{ocf_dir}/resource.d/pacemaker/
%{systemd_dir}/corosync*.service
%{systemd_dir}/crm_mon.service
%{systemd_dir}/pacemaker*.service
%{systemd_dir}/quorate-incidents.service
%{sysusers_dir}/quorate.conf
%{tmpfiles_dir}/quorate.conf
%{_datadir}/pacemaker/
%{_datadir}/pkgconfig/pacemaker-schemas.pc
%{_datadir}/snmp/mibs/*
%{_mandir}/man[578]/[!q]*
%{_mandir}/man8/quorate-check.8*
%{_mandir}/man8/quorate-roll.8*
%{_mandir}/man8/quorate.8*
%{_mandir}/man8/quorate-test-agent.8*

%files -n corosync
%files -n pacemaker
%files -n pacemaker-cli
%files -n pacemaker-remote

%files devel
%{_includedir}/corosync/
%{_libdir}/lib*.so
%{_libdir}/pkgconfig/*.pc
%{_mandir}/man3/*

%if %{with web}
%files web
%config(noreplace) %{_sysconfdir}/pam.d/quorate-web
%config(noreplace) %{config_dir}/quorate-web
%{_sbindir}/quorate-web
%{_libexecdir}/quorate-web/
%{systemd_dir}/quorate-web.service
%{sysusers_dir}/quorate-web.conf
%{_datadir}/quorate/
%{_mandir}/man8/quorate-web.8*
%endif
