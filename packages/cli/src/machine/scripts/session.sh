#!/bin/sh
# The steps that change the shell of loop.sh itself.

print_connection() { echo "${SSH_CONNECTION:-}"; }

# LOOP
become_root() {
  [ "$(id -u)" != 0 ] || return 0
  command -v sudo >/dev/null || { echo 'It has no sudo. Log in as root, or install sudo.'; exit 1; }
  exec sudo -S -p "$0?
" sh -ec "$1" "$0"
}

prepare() {
  cd /
  umask 022
  # Without SUDO_UID, `init` saves the management token only for root.
  unset SUDO_UID SUDO_GID XDG_CONFIG_HOME
  HOME=~root
  export HOME LC_ALL=C STEPPE_OVER_SSH=1 PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin"
}

"$@"
