import { shellQuote } from '@steppe/runtime/internal';
import { posix } from 'node:path';
import { isAtOrBelow, isLeaf, resolveRealPaths, type Bind, type SystemView } from './system-view.js';

/**
 * Shell commands that hide paths of the node in the root that is the working directory.
 *
 * The kernel detaches a mount when the node replaces the entry under it. So the directories that lead to a hidden path are
 * frozen first: they keep their present entries, whatever the node creates or renames in them.
 */
export function hideFiles(system: SystemView, paths: readonly string[]): readonly string[] {
  const hidden = system.appearancesOf(paths);
  const namesIn = (directory: string): readonly string[] =>
    hidden.filter(({ target }) => posix.dirname(target) === directory).map(({ target }) => posix.basename(target));
  const frozen = findLeadingDirectories(system, paths).filter(
    (directory) => !hidden.some(({ target }) => isAtOrBelow(target, directory)),
  );
  return [
    ...(frozen.length === 0 ? [] : [FREEZE]),
    ...frozen.map((path) => `freeze ${shellQuote(`.${path}`)} ${shellQuote(`/${namesIn(path).join('/')}/`)}`),
    ...hidden.map(cover),
  ];
}

/**
 * Paths in the task, parents first. A system directory itself is among them only if a single file in it is hidden, because
 * tasks should see a new `/etc/resolv.conf`, and `/etc` has so many entries that they delay each start.
 */
function findLeadingDirectories(system: SystemView, paths: readonly string[]): readonly string[] {
  // An editor may replace a symlink as well as its target.
  const all = [...new Set([...paths, ...resolveRealPaths(paths)])];
  const withFiles = resolveRealPaths(all.filter(isLeaf).map((path) => posix.dirname(path)));
  const targets = [
    ...system.binds.filter(({ source }) => withFiles.includes(source)),
    ...system
      .appearancesOf([...new Set(all.flatMap(ancestorsOf))])
      .filter(({ target }) => posix.dirname(target) !== '/'),
  ].map(({ target }) => target);
  return [...new Set(targets)].toSorted();
}

function ancestorsOf(path: string): readonly string[] {
  const parent = posix.dirname(path);
  return parent === path ? [] : [parent, ...ancestorsOf(parent)];
}

/**
 * `freeze DIRECTORY /NAME/NAME/` covers a directory with a tmpfs in which each entry is bound, except the named ones. The
 * binds inherit `ro` and `nodev`. It works on `proc`, which is not mounted yet. The inodes are compared because `mount`
 * would follow a symlink that has taken the place of an entry meanwhile.
 */
const FREEZE = `freeze() (
  [ -d "$1" ] && [ ! -L "$1" ] || exit 0
  from=$1 hidden=$2 to=proc/view
  mount -n -t tmpfs -o nodev,size=16m tmpfs proc
  set -- $to
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if [ ! -L "$path" ] && [ -d "$path" ]; then set -- "$@" "$to/\${path##*/}"; fi
  done
  mkdir "$@"
  set --
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    if [ -L "$path" ]; then set -- "$@" "$path"; fi
  done
  [ $# = 0 ] || cp -P "$@" $to
  set --
  for path in "$from"/* "$from"/.[!.]* "$from"/..?*; do
    name=\${path##*/}
    [ ! -L "$to/$name" ] && [ -e "$path" ] || continue
    [ -d "$to/$name" ] || : >"$to/$name"
    case $hidden in *"/$name/"*) continue ;; esac
    set -- "$@" "./$name"
    case $path in
      *[!a-zA-Z0-9/._+-]*) mount -n -c --rbind "$path" "$to/$name" ;;
      *) echo "$path $to/$name none rbind" ;;
    esac
  done >proc/fstab
  [ ! -s proc/fstab ] || mount -n -c --all --fstab proc/fstab
  if [ $# != 0 ] && [ "$(cd "$from" && stat -c %d:%i "$@")" != "$(cd $to && stat -c %d:%i "$@")" ]; then
    printf '%s\\n' "\${from#.} has changed while the task was starting" >&2
    exit 1
  fi
  chown --reference="$from" $to
  chmod --reference="$from" $to
  if command -v setfacl >/dev/null; then getfacl -c "$from" | setfacl --set-file=- $to; fi
  mount -n --rbind $to "$from"
  mount -n -o remount,bind,nodev,ro "$from"
  umount -n -c -l proc
)`;

/** The path is missing if its parent is hidden, or if it is on a file system that the task does not get. */
function cover({ source, target }: Bind): string {
  const path = shellQuote(`.${target}`);
  const empty = isLeaf(source) ? '--bind -o ro,nodev /dev/null' : '-t tmpfs -o ro,size=4k,mode=0 tmpfs';
  return `if [ -e ${path} ]; then mount ${empty} ${path}; fi`;
}
