#!/bin/sh
# The steps that change nothing. They need no Node.js.

fact() { echo "$1 $(base64 | tr -d '\n')"; }

is_booting() { timeout 20 cloud-init status 2>/dev/null | grep -q '^status: running'; }

list_lacks() {
  for name in tar gzip flock useradd etcd ip nft mount pivot_root node restic; do command -v $name >/dev/null || echo $name; done
  for name in libstdc++.so.6 libatomic.so.1; do ldconfig -p | grep -qF $name || echo $name; done
  [ -x /bin/kill ] || echo /bin/kill
  [ -e /etc/ssl/certs/ca-certificates.crt ] || [ -d /etc/pki ] || echo ca-certificates
  [ -e /etc/debian_version ] || echo debian
  [ -d /run/systemd/system ] || echo systemd
  systemctl is-enabled --quiet steppe || systemctl is-enabled --quiet steppe-worker || echo enabled-unit
  ! findmnt -n -o OPTIONS -T "$1" | tail -n 1 | grep -qE '(^|,)(ro|noexec)(,|$)' || echo programs-directory
}

# SERVER_RECORD SERVER_CA SERVER_DATA CLIENT_RECORD CLIENT_CA CLIENT_DATA
# shellcheck source=/dev/null
print_facts() {
  set +e
  exec 2>/dev/null
  existing=$PROGRAMS
  until [ -d "$existing" ]; do existing=$(dirname "$existing"); done
  (. /etc/os-release; echo "$PRETTY_NAME") | fact system
  (. /etc/os-release; echo "${UBUNTU_CODENAME:-$VERSION_CODENAME}") | fact codename
  uname -sm | fact kernel
  uname -n | fact hostName
  getconf GNU_LIBC_VERSION | cut -d' ' -f2 | fact glibc
  list_lacks "$existing" | fact lacks
  df -Pk "$existing" | tail -n 1 | tr -s ' ' | cut -d' ' -f4 | fact freeKib
  ETCD_UNSUPPORTED_ARCH=arm64 etcd --version | sed -n 's/^etcd Version: //p' | fact etcd
  { command -v etcd >/dev/null || offered_etcd; } | fact offeredEtcd
  { ip -o address show scope global || hostname -I | tr ' ' '\n' | sed 's/^./0: any inet &/'; } | fact addresses
  ss -Hltn | fact listeners
  fact pending <"$PROGRAMS/pending-packages"
  (cd "$PROGRAMS/versions" && ls) | fact versions
  basename "$(readlink -e "$PROGRAMS/current")" | fact current
  "$(sed -n 's|^ExecStart=\([^ ]*/node\) .*|\1|p' "$UNITS"/steppe*.service | head -n 1)" -v | tr -d v | fact node
  fact server <"$1"
  fact client <"$4"
  fact serverId <"$3/server/server-id"
  fact nodeId <"$6/client/client-id"
  # The name of a rotated CA is that of `replacementOf`.
  rotated=$3/tls/$(printf %s "$(cat "$2")" | sha256sum | cut -c 1-16).pem
  { cat "$rotated" || cat "$2" || cat "$5"; } | fact ca
  date +%s | fact time
}

offered_etcd() { apt-cache policy etcd-server | sed -n 's/^ *Candidate: \([0-9]*:\)\{0,1\}\([0-9][0-9.]*\).*/\2/p'; }

print_file() { cat "$1"; }

# SECONDS. In its first minutes, a rented machine still gets its name, its addresses and its package sources.
await_first_boot() {
  is_booting || return 0
  echo 'Waiting until cloud-init has finished ...'
  timeout "$1" cloud-init status --wait >/dev/null 2>&1 || ! is_booting ||
    echo "cloud-init still runs after $1 seconds. Going on."
}

# SECONDS HOST/PORT... Prints each target that answers, with the local address that leads to it.
dial() {
  command -v bash >/dev/null || { echo unknown; return; }
  seconds=$1
  shift
  for target; do
    # shellcheck disable=SC2016 # Bash expands it.
    timeout "$seconds" bash -c 'exec 3<>"/dev/tcp/$0"' "$target" 2>/dev/null &&
      echo "$target $(ip route get "${target%/*}" 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p')" &
  done
  wait
}

# SECONDS PORT... Prints a line for each port when it listens, and "PORT heard" at its first connection.
listen() {
  command -v systemd-socket-activate >/dev/null || return 0
  seconds=$1
  shift
  for port; do
    { timeout "$seconds" systemd-socket-activate -l "$port" echo heard 2>&1 || [ $? != 124 ] || echo silent; } |
      sed -u "s/^/$port /" &
  done
  wait
}

"$@"
