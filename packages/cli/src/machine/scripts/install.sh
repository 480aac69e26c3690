#!/bin/sh
# The steps that change a machine.

# Only steps that end by themselves take the lock, because a machine may not notice a dead connection for hours.
lock() {
  mkdir -p "$PROGRAMS/versions"
  cd "$PROGRAMS" || exit
  (umask 077; : >>lock)
  exec 9>>lock
  flock -n 9 || { echo 'Waiting for a step of another run ...'; flock 9; }
}

# Apt waits for only one of its locks, and dpkg for none. They are locks of fcntl, which flock cannot test.
# The kernel can skip a line of its list while other locks change, so the list is read twice.
is_apt_busy() {
  for file in $APT_LOCKS; do
    inode=$(stat -c %i "$file" 2>/dev/null) || continue
    ! grep -q "^[0-9]*: [A-Z]* .*:$inode " /proc/locks /proc/locks || return 0
  done
  return 1
}

# SECONDS
await_apt() {
  is_apt_busy || return 0
  echo 'Waiting for another installation of packages, such as the first updates of a new machine ...'
  end=$(($(date +%s) + $1))
  while is_apt_busy; do
    [ "$(date +%s)" -lt "$end" ] || { echo 'It has not ended. Repeat this command when it has.'; exit 1; }
    sleep 1
  done
}

# SECONDS PACKAGE...
install_packages() {
  lock
  seconds=$1
  shift
  echo "$@" >pending-packages
  sync pending-packages
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  # Another program may take a lock between two commands.
  for attempt in 1 2 3; do
    await_apt "$seconds"
    # With its output in a file, dpkg survives the end of the connection. One broken source need not stop the installation.
    {
      dpkg --configure -a
      apt-get -q update
      apt-get -qy -o DPkg::Lock::Timeout=300 --no-install-recommends --no-remove install "$@"
    } >apt.log 2>&1 9>&- && break
    [ "$attempt" != 3 ] || { tail -n 15 apt.log; exit 1; }
  done
  rm pending-packages
}

# SECONDS PACKAGE. A failure only warns, and leaves nothing pending.
try_package() {
  (install_packages "$@") >/dev/null && return
  rm -f "$PROGRAMS/pending-packages"
  echo "Warning: $2 could not be installed; see $PROGRAMS/apt.log. Going on without it."
}

# Masking fails if the machine has a unit file of its own with that name.
mask_etcd() { systemctl mask etcd.service >/dev/null 2>&1 || echo 'Warning: etcd.service could not be masked. Going on.'; }

# Removes unused versions. The task supervisor and tasks outlive an agent, and keep using its version.
# A directory is renamed before it is deleted, so that an interruption leaves no partial version.
prune() {
  for version in versions/*; do
    # shellcheck disable=SC3013 # Every shell of Linux has -ef.
    if [ ! -d "$version" ] || [ "$version" -ef current ] || [ "$version" -ef previous ]; then continue; fi
    if printf '%s\n' "$UNITS"/steppe*.service /proc/[0-9]*/maps /proc/[0-9]*/mountinfo |
      xargs grep -lsF "/$version/" | grep -q .; then continue; fi
    rm -rf staged.old
    mv "$version" staged.old
    sync versions
    rm -rf staged.old
    echo "Removed $PROGRAMS/$version, which nothing uses."
  done
}

# STAGED [VERSION WITH THE SAME NODE.JS]
stage() {
  lock
  rm -rf staged.*
  mkdir "$1"
  # Node.js is copied instead of linked, so that the executable of a process tells which directory it needs.
  [ -z "${2:-}" ] || cp -a "versions/$2/node" "$1/"
  prune
}

# STAGED DIRECTORY SIZE SHA256 LEVELS_TO_STRIP. Reads exactly SIZE bytes.
unpack() {
  staged=$PROGRAMS/${1:?}
  cd "$staged" || exit
  # A failure must not leave the disk full.
  trap '' PIPE
  trap 'rm -rf "$staged"' EXIT
  head -c "$3" >archive
  echo "$4  archive" | sha256sum -c --quiet
  mkdir -p "$2"
  tar -xzmf archive --no-same-owner --no-same-permissions --strip-components="$5" -C "$2"
  rm archive
  trap - EXIT
}

# STAGED VERSION LAUNCHER MANIFEST. The directory of a version appears complete and flushed, and is never changed.
finish_version() {
  lock
  printf '%s\n' "$3" >"$1/run"
  chmod 755 "$1/run"
  printf '%s\n' "$4" >"$1/package.json"
  # With SELinux, systemd does not let a program with the label of a library compile code.
  ! command -v restorecon >/dev/null || restorecon -R "$PROGRAMS/$1" || echo 'restorecon has failed. Going on.'
  "$1/node/bin/node" "$1/steppe/main.mjs" version >/dev/null
  sync -f "$1"
  mv -T "$1" "versions/$2"
  sync versions
}

link() {
  ln -sfT "$1" "$2.new"
  mv -T "$2.new" "$2"
}

# VERSION. Units name their version in full, so this changes only the commands.
activate() {
  lock
  # shellcheck disable=SC3013 # Every shell of Linux has -ef.
  if [ -e current ] && ! [ current -ef "versions/$1" ]; then link "$(readlink current)" previous; fi
  link "versions/$1" current
  mkdir -p "$COMMANDS"
  for name in steppe steppe-worker; do link "$PROGRAMS/current/run" "$COMMANDS/$name"; done
  command -v node >/dev/null || for name in npm npx node; do link "$PROGRAMS/current/node/bin/$name" "$COMMANDS/$name"; done
  sync . "$COMMANDS"
  prune
}

# VERSION INPUT ARGUMENT... `printf` is part of the shell, so no process has the input as an argument.
run_steppe() {
  lock
  program=$PROGRAMS/versions/$1/run input=$2
  shift 2
  cd /
  printf '%s\n' "$input" | "$program" "$@" 9>&-
}

# CONFIGURATION. The server founds the etcd of its region, and then must never found another.
use_etcd() {
  lock
  grep -q '^ *engine *=' "$1" || sed -i 's/^  state {$/&\n    engine = "etcd"/' "$1"
  grep -q '^ *engine *= *"etcd"' "$1" || { echo "Set engine = \"etcd\" in the state block of $1."; exit 1; }
  sync -f "$1"
  cd /
  systemctl restart steppe 9>&-
  "$PROGRAMS/current/run" start 9>&-
  sed -i '/^  # The only server of its region\.$/d; /^  bootstrap_expect = 1$/d' "$1"
}

# PATH. Prints it if it exists, because a failure would end the session.
find_program() { [ ! -e "$1" ] || echo "$1"; }

# PATH SIZE DIGEST. Reads exactly SIZE bytes of a program.
put_program() {
  program=$(mktemp "$PROGRAMS/staged.XXXXXX")
  trap 'rm -f "$program"' EXIT
  head -c "$2" >"$program"
  echo "$3  $program" | sha256sum -c --quiet
  install -D -m 755 "$program" "$1.new"
  sync "$1.new"
  mv "$1.new" "$1"
}

# SIZE VERSION PASSPHRASE ARGUMENT... Reads exactly SIZE bytes of a backup, which is encrypted.
run_restore() {
  backup=$(mktemp "$PROGRAMS/staged.XXXXXX")
  trap 'rm -f "$backup"' EXIT
  head -c "$1" >"$backup"
  shift
  run_steppe "$@" -restore="$backup" -passphrase-file=/dev/stdin
}

"$@"
