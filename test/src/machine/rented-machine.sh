#!/bin/bash
# The parts of a machine of rented-machines.ts. Each function is called by its name.
set -euo pipefail

# Prints, for each hierarchy of cgroups, a directory that this process may fill.
list_cgroup_parents() {
  local controllers path root
  while IFS=: read -r _ controllers path; do
    root=/sys/fs/cgroup/${controllers#name=}
    if [ -z "$controllers" ] && [ -d "$root/unified" ]; then
      root+=unified
    elif [ -z "$controllers" ]; then
      # In version 2, a cgroup with processes cannot give controllers to its children.
      path=${path%/*}
    fi
    [ ! -d "$root$path" ] || echo "$root$path"
  done </proc/self/cgroup
}

# PREFIX
remove_cgroups() {
  list_cgroup_parents | while read -r parent; do
    find "$parent" -depth -type d -path "*/$1*" -exec rmdir {} + 2>/dev/null || true
  done
}

# CGROUP COMMAND... Each systemd takes the cgroup in which it starts for the root.
in_cgroup() {
  local parent file
  for parent in $(list_cgroup_parents); do
    mkdir "$parent/$1"
    for file in cpuset.cpus cpuset.mems; do
      [ ! -e "$parent/tasks" ] || [ ! -e "$parent/$file" ] || cat "$parent/$file" >"$parent/$1/$file"
    done
    echo $$ >"$parent/$1/cgroup.procs"
  done
  exec "${@:2}"
}

# ROUTER_PID LINK BRIDGE GATEWAY ADDRESS... Connects this network namespace to the router.
plug() {
  local router=/proc/$1/ns/net address
  ip link add eth0 type veth peer name "$2" netns "$router"
  nsenter --net="$router" sh -ec "ip link set $2 master $3 up; ip neigh flush all"
  echo 0 >/proc/sys/net/ipv6/conf/eth0/accept_dad
  for address in "${@:5}"; do ip address add "$address" dev eth0; done
  ip link set lo up
  ip link set eth0 up
  ip route add default via "$4"
}

# In the directory of a disk. The machine gets this system's programs, but none of its services, keys or local files.
mount_system() {
  local path
  mkdir -p root/{usr,etc,var/{lib,log,tmp},root,home,tmp,run,proc,sys,dev,outside} {changes,scratch}/{usr,etc} local/bin units
  chmod 1777 root/tmp root/var/tmp
  for path in bin sbin lib lib64; do ln -sfn "usr/$path" "root/$path"; done
  mount --bind root root
  for path in usr etc; do
    mount -t overlay -o "lowerdir=/$path,upperdir=$PWD/changes/$path,workdir=$PWD/scratch/$path" overlay "root/$path"
  done
  mount --bind local root/usr/local
  mount --bind units root/etc/systemd/system
}

# In the root of a machine.
mount_kernel() {
  local cgroups path type options
  cgroups=$(findmnt -rn -t cgroup,cgroup2 -o TARGET,FSTYPE,FS-OPTIONS | grep ^/sys/fs/cgroup | sort -u)
  for path in dev run; do mount -t tmpfs -o mode=755 tmpfs $path; done
  cp -a /dev/{null,zero,full,random,urandom,tty} dev
  mkdir dev/pts dev/shm
  mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
  ln -s pts/ptmx dev/ptmx
  # All settings of the kernel but those of the network are shared with the real machine.
  mount -t proc proc proc
  for path in proc/sys proc/sys/net; do mount --bind $path $path; done
  mount -o remount,bind,ro proc/sys
  cat /proc/sys/kernel/random/uuid >run/boot-id
  mount --bind run/boot-id proc/sys/kernel/random/boot_id
  mount -t sysfs -o ro sysfs sys
  [ -e /sys/fs/cgroup/cgroup.controllers ] || mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
  while read -r path type options; do
    mkdir -p ".$path"
    mount -t "$type" -o "$options" "$type" ".$path"
  done <<<"$cgroups"
}

# NAME KEY, in the root of a machine. It does what a provider does before the first boot.
personalize() {
  local unit
  rm -rf etc/{fstab,resolv.conf,environment,hosts,hostname,machine-id,steppe} etc/ssh/ssh_host_* etc/rc?.d
  echo "$1" >etc/hostname
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$1" >etc/hosts
  tr -d - <run/boot-id >etc/machine-id
  install -m 600 "$2" etc/ssh/ssh_host_ed25519_key
  install -D -m 600 "$2.pub" root/.ssh/authorized_keys
  printf 'HostKey /etc/ssh/ssh_host_ed25519_key\nUsePAM yes\n' >etc/ssh/sshd_config
  mkdir etc/systemd/system/multi-user.target.wants
  ln -s /lib/systemd/system/ssh.service etc/systemd/system/multi-user.target.wants
  for unit in getty.target timers.target systemd-{binfmt,sysctl}.service; do ln -s /dev/null "etc/systemd/system/$unit"; done
}

# NAME DISK KEY ARGUMENTS_OF_PLUG..., as the first process of new namespaces.
boot() {
  plug "${@:4}"
  echo "$1" >/proc/sys/kernel/hostname
  mkdir -p "$2"
  cd "$2"
  mount_system
  cd root
  mount_kernel
  [ -e root/.ssh ] || personalize "$1" "$3"
  pivot_root . outside
  umount --lazy /outside
  echo ready
  exec setpriv --bounding-set=-sys_time,-sys_module,-sys_boot,-sys_rawio,-syslog,-wake_alarm,-audit_control,-audit_read \
    env -i container=other /lib/systemd/systemd --unit=multi-user.target
}

"$@"
