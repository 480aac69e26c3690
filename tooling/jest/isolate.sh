#!/bin/sh
# isolate.sh NETWORK CGROUPS COMMAND...
# Runs a command with mounts, processes and cgroups of its own. Whatever it leaves running ends with it.
# NETWORK is `own` or `shared`. CGROUPS lists the directories, separated by colons, that become the roots of its cgroups.
set -eu
network=$1 cgroups=$2
shift 2

if [ $$ != 1 ]; then
  IFS=:
  for cgroup in $cgroups; do echo $$ >"$cgroup/cgroup.procs"; done
  unset IFS
  exec setpriv --pdeathsig KILL unshare --mount --pid --ipc --fork --kill-child --mount-proc \
    $([ "$network" = shared ] || echo --net) ${cgroups:+--cgroup} "$0" "$network" "$cgroups" "$@"
fi

# Container engines, firewalls and `ip netns` keep their locks and state in these directories.
replace_runtime_directories() {
  resolver=$(readlink -m /etc/resolv.conf) nameservers=$(cat /etc/resolv.conf 2>/dev/null || true)
  mount -t tmpfs -o mode=755 tmpfs /run
  mount -t tmpfs tmpfs /dev/shm
  mkdir -m 1777 /run/lock
  case $resolver in /run/*) mkdir -p "${resolver%/*}" && echo "$nameservers" >"$resolver" ;; esac
}

# A hierarchy that is mounted inside of a cgroup namespace has the namespace's cgroup as its root.
remount_cgroups() {
  grep -E '^\S+ /sys/fs/cgroup\S* cgroup2? ' /proc/self/mounts >/run/cgroups
  while read -r _ path type options _; do
    umount "$path"
    mount -t "$type" -o "$(echo "$options" | sed 's/,release_agent=[^,]*//')" "$type" "$path"
    # In version 2, a cgroup with processes cannot give controllers to its children.
    if [ "$path $type" = '/sys/fs/cgroup cgroup2' ]; then
      mkdir "$path/test"
      while read -r pid; do [ "$pid" = 0 ] || echo "$pid" >"$path/test/cgroup.procs"; done <"$path/cgroup.procs"
    fi
  done </run/cgroups
  rm /run/cgroups
}

# Agents look for a private address and a default route. The rules make connections along that route fail at once.
create_network() {
  ip -batch - <<COMMANDS
link set lo up
link add eth0 type veth peer name eth0-peer
link set eth0-peer addrgenmode none up
address add 192.168.254.2/24 broadcast + dev eth0
link set eth0 addrgenmode none up
route add default via 192.168.254.1
rule add priority 32764 lookup main suppress_prefixlength 0
rule add priority 32765 unreachable
COMMANDS
  # A sysfs shows the interfaces of the namespace that has mounted it.
  mkdir /run/sys
  mount -t sysfs sysfs /run/sys
  for path in class/net devices/virtual/net; do mount --bind "/run/sys/$path" "/sys/$path"; done
  umount /run/sys
  rmdir /run/sys
}

(
  PATH=$PATH:/usr/sbin:/sbin
  replace_runtime_directories
  [ "$network" = shared ] || create_network
)
[ -z "$cgroups" ] || remount_cgroups
# The shell stays, because the first process has to reap orphans.
"$@"
