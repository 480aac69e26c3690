import { statfs } from 'node:fs/promises';
import { mountOf, parseMounts, type Mount } from './mount-table.js';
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
/** CSI volumes are left out, because an unreachable storage server would block the agent's thread pool. */
const CSI_MOUNT = /\/(?:csi|steppe-csi-\w{8})\/node\/[^/]{1,100}\/(?:staging|per-alloc)\//;
const MOUNT_TABLE = '/proc/self/mounts';

interface Reading {
  readonly read?: TextReader;
}

/**
 * Lists all mounted file systems with storage and skips those that cannot be read. Without a mount table, lists only
 * the root.
 */
export async function mountedFileSystems({ read = readText }: Reading = {}): Promise<readonly FileSystemUsage[]> {
  const mounts = await readMounts(read);
  const real = new Map(
    mounts
      .filter(({ type, mountpoint }) => !PSEUDO_TYPES.has(type) && !CSI_MOUNT.test(mountpoint))
      .map((mount) => [mount.mountpoint, mount]),
  );
  const asked = mounts.length === 0 ? [ROOT] : [...real.values()];
  const usages = await Promise.all(asked.map((mount) => readUsage(mount).catch(() => undefined)));
  return usages.filter((usage) => usage !== undefined && usage.sizeBytes > 0) as readonly FileSystemUsage[];
}

/** The file system of a directory, which need not exist yet. Rejects with file system errors. */
export async function findFileSystem(directory: string, { read = readText }: Reading = {}): Promise<FileSystemUsage> {
  const existing = await findNearestExisting(directory);
  return readUsage(mountOf(existing, await readMounts(read)) ?? { ...ROOT, mountpoint: existing });
}

const ROOT: Mount = { device: '', mountpoint: '/', type: '' };

const readMounts = (read: TextReader): Promise<readonly Mount[]> => read(MOUNT_TABLE).then(parseMounts, () => []);

async function readUsage({ device, mountpoint }: Mount): Promise<FileSystemUsage> {
  const { bsize, blocks, bfree, bavail, files, ffree } = await statfs(mountpoint);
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

const percent = (part: number, whole: number): number => (whole > 0 ? (100 * part) / whole : 0);
