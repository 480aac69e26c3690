import { existsSync, lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { posix } from 'node:path';
import { mountOf, parseMountInfo, type Mount, type MountInfo } from './mount-table.js';

/** File systems that need no server and no daemon. Every other type counts as remote, also an unknown one. */
const LOCAL_TYPES: ReadonlySet<string> = new Set(
  `bcachefs binfmt_misc bpf btrfs cgroup cgroup2 configfs debugfs devpts devtmpfs efivarfs erofs exfat ext2 ext3 ext4 f2fs
  fusectl hugetlbfs iso9660 mqueue nfsd nsfs ntfs3 overlay proc pstore ramfs rootfs rpc_pipefs securityfs selinuxfs squashfs
  sysfs tmpfs tracefs vfat xfs zfs`.split(/\s+/),
);
/** The table is used for this many times as long as it took to read, which bounds the cost of a large one. */
const REUSE_FACTOR = 100;
const MAX_REUSE_MS = 2_000;
const MAX_STEPS = 256;

let known: { readonly mounts: readonly MountInfo[]; readonly untilMs: number } | undefined;

/** The mounts whose calls can block for ever: network file systems, FUSE and automounts. Empty except on Linux. */
export function listRemoteMounts(): readonly MountInfo[] {
  const begunMs = performance.now();
  if (known !== undefined && begunMs < known.untilMs) return known.mounts;
  const uppermost = new Map(parseMountInfo(readTable()).map((mount) => [mount.mountpoint, mount]));
  const mounts = [...uppermost.values()].filter(isRemote);
  known = { mounts, untilMs: begunMs + Math.min(MAX_REUSE_MS, (performance.now() - begunMs) * REUSE_FACTOR) };
  return mounts;
}

/** Call it with a mount table that has just been read, so that none of its remote mounts is taken for a local one. */
export function noteMounts(mounts: readonly Mount[]): void {
  const listed = new Set(known?.mounts.map(({ mountpoint }) => mountpoint));
  if (mounts.some((mount) => isRemote(mount) && !listed.has(mount.mountpoint))) known = undefined;
}

/** No program could ask the root file system if that hangs. */
const isRemote = ({ mountpoint, type }: Mount | MountInfo): boolean => mountpoint !== '/' && !LOCAL_TYPES.has(type);

function readTable(): string {
  try {
    return readFileSync('/proc/self/mountinfo', 'utf8');
  } catch {
    return '';
  }
}

/** The remote mount that a path leads to or through. It follows symlinks, but touches only local file systems. */
export function findRemoteMount(path: string): MountInfo | undefined {
  const mounts = listRemoteMounts();
  if (mounts.length === 0) return undefined;
  const left = (posix.isAbsolute(path) ? path : `${process.cwd()}/${path}`).split('/');
  let reached = '/';
  for (let name = left.shift(), steps = 0; name !== undefined && steps < MAX_STEPS; name = left.shift(), steps += 1) {
    const next = posix.join(reached, name);
    const entered = mounts.find(({ mountpoint }) => mountpoint === next);
    if (entered !== undefined) return mountOf(posix.join(next, left.join('/')), mounts) ?? entered;
    try {
      const link = lstatSync(next).isSymbolicLink() ? readlinkSync(next) : undefined;
      if (link === undefined) reached = next;
      else if (posix.isAbsolute(link)) reached = '/';
      left.unshift(...(link?.split('/') ?? []));
    } catch {
      // The caller's own lookup ends here too.
      return undefined;
    }
  }
  return undefined;
}

/** The paths on remote mounts at which the system looks for a program before it finds a local one. */
export function findRemoteCandidates(program: string, searchPath: string): readonly string[] {
  if (listRemoteMounts().length === 0) return [];
  const paths = program.includes('/') ? [program] : searchPath.split(':').map((each) => posix.join(each, program));
  const local = paths.findIndex((path) => findRemoteMount(path) === undefined && existsSync(path));
  return (local === -1 ? paths : paths.slice(0, local)).filter((path) => findRemoteMount(path) !== undefined);
}
