import { SystemClock } from '@steppe/runtime';
import {
  askMount,
  findRemoteMount,
  mapLimit,
  mountOf,
  noteMounts,
  parseMounts,
  raceDeadline,
  type FileSystemFigures,
  type Mount,
} from '@steppe/runtime/internal';
import { LRUCache } from '@steppe/values/internal';
import { statfs } from 'node:fs/promises';
import { findNearestExisting } from './nearest-existing.js';
import { readText, type TextReader } from './text-reader.js';

/** Usage of a file system. */
export interface FileSystemUsage {
  /** Empty if the kernel does not report it. */
  readonly device: string;
  readonly mountpoint: string;
  readonly sizeBytes: number;
  readonly usedBytes: number;
  /** Space available to unprivileged users. */
  readonly availableBytes: number;
  /** Percentage of used plus available space. */
  readonly usedPercent: number;
  /** 0 if the number of inodes is unlimited. */
  readonly inodesUsedPercent: number;
  /** Without it, inodes cause no disk pressure. */
  readonly freeInodes?: number;
}

/** File systems without storage behind them. */
const PSEUDO_TYPES = new Set([
  'autofs',
  'binfmt_misc',
  'bpf',
  'cgroup',
  'cgroup2',
  'configfs',
  'debugfs',
  'devpts',
  'devtmpfs',
  'efivarfs',
  'fusectl',
  'hugetlbfs',
  'mqueue',
  'nsfs',
  'proc',
  'pstore',
  'ramfs',
  'rpc_pipefs',
  'securityfs',
  'selinuxfs',
  'sysfs',
  'tmpfs',
  'tracefs',
]);
/** CSI volumes are left out, because they are not the node's own. */
const CSI_MOUNT = /\/(?:csi|steppe-csi-\w{8})\/node\/[^/]{1,100}\/(?:staging|per-alloc)\//;
const MOUNT_TABLE = '/proc/self/mounts';
/** How long statistics wait for a remote file system, and for all of them. */
const MOUNT_TIMEOUT_MS = 1_000;
const LIST_TIMEOUT_MS = 2_000;
const CONCURRENT_CALLS = 16;
/** Each question to a remote file system costs a process. */
const REUSE_MS = 5_000;

const listings = new WeakMap<TextReader, Promise<readonly FileSystemUsage[]>>();
const remoteFigures = new LRUCache<string, { readonly figures: FileSystemFigures; readonly untilMs: number }>({
  maxSize: 1_000,
  sizeCalculation: () => 1,
});

interface Reading {
  readonly read?: TextReader;
}

/**
 * Lists all mounted file systems with storage, and skips those that cannot be read or do not answer in time. Without a
 * mount table, lists only the root. Concurrent callers share one listing.
 */
export async function mountedFileSystems({ read = readText }: Reading = {}): Promise<readonly FileSystemUsage[]> {
  const listing = listings.get(read) ?? listFileSystems(read).finally(() => listings.delete(read));
  listings.set(read, listing);
  return listing;
}

async function listFileSystems(read: TextReader): Promise<readonly FileSystemUsage[]> {
  const mounts = await readMounts(read);
  const real = new Map(
    mounts
      .filter(({ type, mountpoint }) => !PSEUDO_TYPES.has(type) && !CSI_MOUNT.test(mountpoint))
      .map((mount) => [mount.mountpoint, mount]),
  );
  const asked = mounts.length === 0 ? [ROOT] : [...real.values()];
  const usages = new Map<Mount, FileSystemUsage | undefined>();
  const ask = async (mount: Mount): Promise<unknown> =>
    usages.set(mount, await readUsage(mount).catch(() => undefined));
  const remote = new Set(asked.filter(({ mountpoint }) => findRemoteMount(mountpoint) !== undefined));
  const local = asked.filter((mount) => !remote.has(mount));
  await Promise.all([
    mapLimit(local, 1, ask),
    raceDeadline({ clock: new SystemClock(), timeoutMs: LIST_TIMEOUT_MS }, (signal) =>
      mapLimit([...remote], CONCURRENT_CALLS, async (mount) => signal.aborted || ask(mount)),
    ).catch(() => undefined),
  ]);
  return asked.flatMap((mount) => usages.get(mount) ?? []).filter(({ sizeBytes }) => sizeBytes > 0);
}

/** The file system of a directory, which need not exist yet. Rejects with file system errors. */
export async function findFileSystem(directory: string, { read = readText }: Reading = {}): Promise<FileSystemUsage> {
  const mounts = await readMounts(read);
  const remote = findRemoteMount(directory);
  if (remote !== undefined) await readFigures(remote.mountpoint);
  const existing = await findNearestExisting(directory);
  return readUsage(mountOf(existing, mounts) ?? { ...ROOT, mountpoint: existing });
}

const ROOT: Mount = { device: '', mountpoint: '/', type: '' };

async function readMounts(read: TextReader): Promise<readonly Mount[]> {
  const mounts = await read(MOUNT_TABLE).then(parseMounts, () => []);
  noteMounts(mounts);
  return mounts;
}

async function readUsage({ device, mountpoint }: Mount): Promise<FileSystemUsage> {
  const { bsize, blocks, bfree, bavail, files, ffree } = await readFigures(mountpoint);
  const usedBytes = (blocks - bfree) * bsize;
  const availableBytes = bavail * bsize;
  return {
    device,
    mountpoint,
    sizeBytes: blocks * bsize,
    usedBytes,
    availableBytes,
    usedPercent: percent(usedBytes, usedBytes + availableBytes),
    inodesUsedPercent: percent(files - ffree, files),
    freeInodes: ffree,
  };
}

/** @throws MOUNT_NOT_ANSWERING, and file system errors */
async function readFigures(path: string): Promise<FileSystemFigures> {
  const remote = findRemoteMount(path);
  if (remote === undefined) return statfs(path);
  const known = remoteFigures.get(path);
  if (known !== undefined && performance.now() < known.untilMs) return known.figures;
  const { figures } = await askMount(remote, path, MOUNT_TIMEOUT_MS);
  if (figures === undefined) throw new Error(`cannot read the usage of the file system at ${path}`);
  remoteFigures.set(path, { figures, untilMs: performance.now() + REUSE_MS });
  return figures;
}

const percent = (part: number, whole: number): number => (whole > 0 ? (100 * part) / whole : 0);
