import { titledShellPrefix } from '@steppe/runtime/internal';
import type { Cover } from './covers.js';

/**
 * Makes everything read-only for a command, except the given directories. Runs in its own mount namespace, which ends
 * with the command. `-n` skips `/etc/mtab`, which unprivileged users cannot write. Only harmless devices remain,
 * because file permissions do not protect disks from root. The mounts that hide paths are built in `/dev/view`.
 */
const SCRIPT = `
set -e
devices=$1
hidden=$2
shift 2
mount -n -t tmpfs -o mode=0755,size=16m tmpfs "$devices"
for name in null zero full random urandom; do
  : >"$devices/$name"
  mount -n --bind "/dev/$name" "$devices/$name"
done
while [ "$1" != -- ]; do
  copy=$devices/copy-$#
  cat "$1" >"$copy"
  chmod "$(stat -c %a "$1")" "$copy"
  mount -n --bind "$copy" "$1"
  shift
done
shift
mount -n --move "$devices" /dev
# Each task has a mount there. One bind hides them all, except in a user namespace.
if [ -z "$hidden" ] || ! mount -n --bind "$hidden" "$hidden" 2>/dev/null; then hidden=/dev; fi
writable='
'
while [ "$1" != -- ]; do
  mount -n --rbind "$1" "$1"
  writable="$writable$1
"
  shift
done
shift
mounts=$(cat /proc/self/mountinfo)
printf '%s\\n' "$mounts" | while read -r _ _ _ _ target flags _; do
  case $target in *\\\\*) target=$(printf %b "$target") ;; esac
  case $target in /dev | /dev/* | "$hidden"/*) continue ;; esac
  case $writable in *"
$target
"*) continue ;; esac
  if [ -e "$target" ]; then mount -n -o "remount,bind,$flags,nodev,ro" "$target"; fi
done
while [ "$1" != -- ]; do
  view=/dev/view$2
  if [ -d "$2" ]; then mkdir -p "$view"; else mkdir -p "\${view%/*}"; : >"$view"; fi
  if [ "$1" = hide ]; then
    mount -n --rbind "$view" "$2"
    mount -n -o remount,bind,ro "$2"
  else
    mount -n --rbind "$2" "$view"
  fi
  shift 2
done
shift
mount -n -o remount,bind,nodev,ro /dev
# The working directory may be a hidden one.
cd "$PWD" 2>/dev/null || cd /
exec setpriv --bounding-set=-all,+chown,+dac_override,+fowner --inh-caps=-all --no-new-privs -- "$@"`;

export interface Isolation {
  /** The title in process lists until the command starts. */
  readonly title: string;
  /** Any directory. It is used for a moment, and the command sees it unchanged. */
  readonly mountPoint: string;
  /** A directory whose mounts the command does not see; may be empty. */
  readonly withoutMounts: string;
  /** Existing directories and files without links in their paths. */
  readonly writable: readonly string[];
  /** Files without links in their paths, which the command sees as copies that belong to its user. */
  readonly owned: readonly string[];
  /** Innermost first. */
  readonly covers: readonly Cover[];
}

/**
 * The options of `unshare` for a user namespace, best first. Only root can create mounts without one. ssh finds its
 * user's files by the user id, so that should stay the same, which util-linux can do from 2.35 on.
 */
export const userMappings = (): readonly (readonly string[])[] =>
  process.getuid?.() === 0
    ? [[]]
    : [
        ['--user', '--map-current-user', '--keep-caps'],
        ['--user', '--map-root-user'],
      ];

/** Command prefix that isolates a command, on Linux. @param mapping - one of {@link userMappings} */
export const isolatedCommand = (
  command: readonly string[],
  mapping: readonly string[],
  { title, mountPoint, withoutMounts, writable, owned, covers }: Isolation,
): readonly [string, ...string[]] => [
  'unshare',
  ...mapping,
  '--mount',
  '--propagation',
  'private',
  '--',
  ...titledShellPrefix({ title, script: SCRIPT }),
  mountPoint,
  withoutMounts,
  ...owned,
  '--',
  ...writable,
  '--',
  ...covers.flatMap(({ path, isHidden }) => [isHidden ? 'hide' : 'show', path]),
  '--',
  ...command,
];
