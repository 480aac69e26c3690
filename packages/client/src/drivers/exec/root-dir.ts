import { escapeMount, shellQuote } from '@steppe/runtime/internal';
import { posix } from 'node:path';
import { coverResolverDir, RESOLVER_DIRS } from '../resolver-file.js';
import type { TaskMount, AllocContext } from '../alloc-context.js';
import { hideFiles } from './hidden-files.js';
import { moveStageTo, nestedVolumes, STAGE } from './nested-volumes.js';
import { Submounts } from './submounts.js';
import { addMountPoints } from './system-mount-points.js';
import { isLeaf, SystemView, type Bind } from './system-view.js';

const DEVICES = ['null', 'zero', 'full', 'random', 'urandom', 'tty'];
/** Files that container engines mount into `/etc` one by one, so that a mount of `/etc` alone would not have them. */
const NAME_FILES = ['/etc/resolv.conf', '/etc/hosts', '/etc/hostname'];
/** Paths that exist after `pivot_root` until the roots are complete, in the order in which they disappear. */
export const SCAFFOLDING: readonly string[] = ['old/proc', 'task/proc'];

/** A directory that the task can write to, or a volume. */
export interface TaskBind extends Bind {
  readonly readOnly?: boolean;
  readonly isShared?: boolean;
  readonly isDevice?: boolean;
  readonly isVolume?: boolean;
}

export interface RootDirOptions {
  /** A directory of the node on which the root is built. */
  readonly mountPoint: string;
  readonly system: SystemView;
  readonly binds: readonly TaskBind[];
  /** Paths of the node that must not appear in the root. */
  readonly hiddenPaths: readonly string[];
  /** File with the resolver settings of the group; empty for the node's. */
  readonly resolverFile: string;
}

/** The task's own directories. */
export const ownBinds = (taskDir: string, { folders }: AllocContext): readonly TaskBind[] => [
  { source: folders.shared, target: '/alloc' },
  { source: folders.local, target: '/local' },
  { source: folders.secrets, target: '/secrets' },
  { source: posix.join(taskDir, 'tmp'), target: '/tmp' },
];

export const volumeBinds = (mounts: readonly TaskMount[], system: SystemView): readonly TaskBind[] =>
  mounts.map(({ source, target, readOnly, propagation, isDevice }) => ({
    source,
    target: system.resolve(posix.resolve('/', target)),
    isVolume: true,
    readOnly,
    isShared: propagation === 'host-to-task',
    ...(isDevice === true && { isDevice }),
  }));

/**
 * A shell script that builds two roots, as root and in a mount namespace that disappears with the task.
 *
 * The job controls the task's root, so no privileged program may come from there. The script therefore ends in a
 * read-only root with nothing but the node's programs. The task's root is mounted on top of that one: it is the root of
 * the namespace, and processes in the lower one reach it as `/..`.
 *
 * Nothing can be a device except the files in `/dev` and block volumes, so that a task with `mknod` cannot reach the
 * node's disks.
 */
export function rootDirScript({ mountPoint, system, binds, hiddenPaths, resolverFile }: RootDirOptions): string {
  const root = shellQuote(mountPoint);
  const submounts = new Submounts(hiddenPaths);
  const devices = binds.filter(({ isDevice }) => isDevice === true);
  const nested = nestedVolumes(binds);
  const others = binds.filter((each) => each.isDevice !== true && !nested.includes(each));
  const isFileSystem = ({ isVolume, source }: TaskBind): boolean => isVolume === true && submounts.flags.has(source);
  const bindAll = (all: readonly TaskBind[]): string =>
    [...all.filter((each) => !isFileSystem(each)).map(bind), bindFileSystems(all.filter(isFileSystem), submounts)].join(
      '\n',
    );
  return `
set -e
umask 022
mkdir -p ${root}
mount -t tmpfs -o mode=0755,nodev,size=256k tmpfs ${root}
cd ${root}
${systemFiles(SystemView.ofPrograms(), submounts, 'task old proc/sys/kernel')}
# umount and setpriv read these two.
ln -s ../task/proc/self proc/self
cat /proc/sys/kernel/cap_last_cap >proc/sys/kernel/cap_last_cap
mount -t tmpfs -o mode=0777,nodev tmpfs task
cd task
${systemFiles(system, submounts, 'proc sys dev alloc local secrets tmp', others)}
${NAME_FILES.map((file) => nameFile(file, system, file === '/etc/resolv.conf' ? resolverFile : '')).join('\n')}
${KERNEL_FILES}
${devices.map(device).join('\n')}
mount -o remount,ro,nosuid,nodev,mode=0755,size=64k dev
${bindAll(others)}
${nested.map((each) => `${bindAll([{ ...each, target: STAGE }])}\n${moveStageTo(each.target)}`).join('\n')}
cd ..
mount -o remount,bind,nodev,ro ${root}
pivot_root . old
cd /
umount -n -c -l /old
mount -n -c --move /task /`;
}

/** Mounted from fstab files, because running `mount` for each entry would take longer than all the rest. */
const KERNEL_FILES = `
{
  echo proc proc proc nosuid,nodev,noexec
  echo sysfs sys sysfs ro,nosuid,nodev,noexec
  echo tmpfs dev tmpfs mode=0755,nosuid,size=64k
} >../fstab
mount --all --fstab ../fstab
mkdir dev/pts dev/shm dev/mqueue
{
  if [ -e proc/kcore ]; then echo /dev/null proc/kcore none bind; fi
  for name in sys sysrq-trigger irq bus; do
    if [ -e "proc/$name" ]; then echo "proc/$name proc/$name none bind,ro,nosuid,nodev,noexec"; fi
  done
  if [ -d sys/firmware ]; then echo tmpfs sys/firmware tmpfs ro,size=4k; fi
  for name in ${DEVICES.join(' ')}; do
    : >"dev/$name"
    echo "/dev/$name dev/$name none bind"
  done
  echo devpts dev/pts devpts newinstance,nosuid,noexec,ptmxmode=0666,mode=0620
  echo tmpfs dev/shm tmpfs mode=1777,nosuid,nodev,noexec,size=64m
  echo mqueue dev/mqueue mqueue nosuid,nodev,noexec
} >../fstab
mount --all --fstab ../fstab
ln -s pts/ptmx /proc/self/fd dev
for number in 0:stdin 1:stdout 2:stderr; do ln -s "/proc/self/fd/\${number%%:*}" "dev/\${number#*:}"; done`;

/**
 * Puts the node's files below the working directory.
 * @param directories - more mount points, which share one `mkdir` because each program delays the task
 */
const systemFiles = (
  system: SystemView,
  submounts: Submounts,
  directories: string,
  volumes: readonly Bind[] = [],
): string =>
  [
    `mkdir -p ${directories} ${topDirectories(system).map(inRoot).join(' ')}`,
    ...system.binds
      .filter(({ source, isImplicit }) => isImplicit !== true || !submounts.hiddenPaths.includes(source))
      .flatMap((each) => [
        each.isCopied === true ? copy(each) : bind({ ...each, readOnly: true }),
        ...addMountPoints(each, volumes),
        ...submounts.below(each).map(bindSubmount),
      ]),
    ...symlinks([...system.links]),
    ...hideFiles(system, submounts.hiddenPaths),
  ].join('\n');

const topDirectories = ({ binds }: SystemView): readonly string[] =>
  binds.filter(({ source, target }) => posix.dirname(target) === '/' && !isLeaf(source)).map(({ target }) => target);

/** One `ln` creates all links in the root that are named like their targets, such as `/bin`. */
function symlinks(links: readonly (readonly [path: string, target: string])[]): readonly string[] {
  const alike = links.filter(([path, target]) => path === `/${target.split('/').at(-1)}`);
  return [
    ...(alike.length === 0 ? [] : [`ln -s -- ${alike.map(([, target]) => shellQuote(target)).join(' ')} .`]),
    ...links
      .filter((link) => !alike.includes(link))
      .map(([path, target]) => `${makeParent(path)}ln -s -- ${shellQuote(target)} ${inRoot(path)}`),
  ];
}

function bind({ source, target, readOnly = false, isShared = false }: TaskBind): string {
  const [from, to] = [shellQuote(source), inRoot(target)];
  return [
    isLeaf(source) ? `${makeParent(target)}[ -e ${to} ] || : >${to}` : makeDirectory(target),
    // `--rbind` would also bind the mounts below, which would stay writable.
    `mount ${readOnly && !isShared ? '--bind' : '--rbind'} ${isShared ? '' : '--make-rprivate '}${from} ${to}`,
    // A separate remount adds to the flags of the source, such as `ro`; options of the bind would replace them.
    `mount -o remount,bind,nodev${readOnly ? ',ro' : ''} ${to}`,
  ].join('\n');
}

/**
 * Like {@link bind}, for volumes that are mountpoints, as those of CSI are. Their flags are known, so one `mount` binds them
 * all. The agent does not look at them, because their storage server may be unreachable.
 */
function bindFileSystems(binds: readonly TaskBind[], { flags }: Submounts): string {
  if (binds.length === 0) return '';
  const entries = binds.map(({ source, target, readOnly = false, isShared = false }) => {
    const options = [
      readOnly && !isShared ? 'bind' : 'rbind',
      ...(isShared ? [] : ['rprivate']),
      ...(flags.get(source) ?? '').split(',').filter((flag) => flag === 'ro' || flag.startsWith('no')),
      ...(readOnly ? ['ro'] : []),
      'nodev,X-mount.mkdir',
    ];
    const to = inRoot(target);
    return `[ -d ${shellQuote(source)} ] || [ -e ${to} ] || install -D /dev/null ${to}
printf '%s\\n' ${shellQuote(`${escapeMount(source)} .${escapeMount(target)} none ${options.join()}`)}`;
  });
  return `{\n${entries.join('\n')}\n} >../fstab\nmount --all --fstab ../fstab`;
}

/** Creates a device file that the task's user may open. The read-only mount protects its mode, not its content. */
function device({ source, target, readOnly = false }: TaskBind): string {
  const to = inRoot(target);
  return [
    `numbers=$(stat -c '0x%t 0x%T' ${shellQuote(source)})`,
    // An older `stat` prints only hexadecimal numbers, and the `mknod` of uutils takes only decimal ones.
    `${makeParent(target)}mknod -m ${readOnly ? '0444' : '0666'} ${to} b $(printf '%d %d' $numbers)`,
    `mount --bind ${to} ${to}`,
    `mount -o remount,bind,dev,ro ${to}`,
  ].join('\n');
}

/** A file system that has gone, is covered by another, or refuses root, must not keep all tasks from starting. */
function bindSubmount({ source, target }: Bind): string {
  if (source === target && NAME_FILES.includes(source)) return '';
  const to = inRoot(target);
  const mount = `[ -e ${to} ] && [ ! -L ${to} ] && mount --bind --make-private ${shellQuote(source)} ${to}`;
  return `if ${mount}; then mount -o remount,bind,nodev,ro ${to}; fi`;
}

const copy = ({ source, target }: Bind): string => `install -D -m 0555 ${shellQuote(source)} ${inRoot(target)}`;

/** @param source - on the node; empty for the node's own file, if the task sees that */
function nameFile(path: string, system: SystemView, source: string): string {
  const target = system.resolve(path);
  // Without the group's name servers, the task must not run.
  if (source !== '') return `${coverIfReplaced(posix.dirname(target))}${bind({ source, target, readOnly: true })}`;
  if (system.onNode(path) !== path || !isLeaf(path)) return '';
  const mount = bind({ source: path, target, readOnly: true });
  // The file may be a symlink into a directory that the task does not see, such as `/run/NetworkManager`.
  if (system.onNode(target) === undefined) return mount;
  // On most nodes, the mount of `/etc` already shows the same file.
  return `if [ -f ${inRoot(target)} ] && [ ! ${inRoot(target)} -ef ${path} ]; then\n${mount}\nfi`;
}

function coverIfReplaced(directory: string): string {
  if (!RESOLVER_DIRS.includes(directory)) return '';
  const cover = coverResolverDir({ mount: 'mount', source: shellQuote(directory), target: inRoot(directory) });
  return `if [ -d ${inRoot(directory)} ]; then ${cover}; fi\n`;
}

const inRoot = (path: string): string => shellQuote(`.${path}`);

const makeDirectory = (path: string): string => `[ -d ${inRoot(path)} ] || mkdir -p ${inRoot(path)}`;

const makeParent = (path: string): string => `${makeDirectory(posix.dirname(path))}\n`;
