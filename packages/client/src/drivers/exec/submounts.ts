import { mountOf, parseMountInfo, type MountInfo } from '@steppe/runtime/internal';
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { isAtOrBelow, resolveRealPaths, type Bind } from './system-view.js';

/** These show the node's processes, devices and namespaces, for example in a chroot below `/usr/local`. */
const KERNEL_TYPE = /^(proc|sysfs|devtmpfs|devpts|mqueue|nsfs|cgroup2?|bpf|debugfs|tracefs|securityfs)$/;

/** The file systems that are mounted below the node's directories. A read-only bind does not include them. */
export class Submounts {
  /** The paths that tasks must not see, and those at which other mounts show the same files. */
  readonly hiddenPaths: readonly string[];
  /** By mountpoint. Those of an automount are unknown until it is triggered. */
  readonly flags: ReadonlyMap<string, string>;
  /** Parents first. */
  readonly #mountpoints: readonly string[];

  constructor(hiddenPaths: readonly string[]) {
    const mounts = parseMountInfo(readFileSync('/proc/self/mountinfo', 'utf8'));
    this.flags = new Map(
      mounts.filter(({ type }) => type !== 'autofs').map(({ mountpoint, flags }) => [mountpoint, flags]),
    );
    const hidden = resolveRealPaths(hiddenPaths);
    const outside = mounts.filter(({ mountpoint }) => !hidden.some((path) => isAtOrBelow(path, mountpoint)));
    const aliases = hidden.flatMap((path) => aliasesOf(path, mountOf(path, mounts), outside));
    this.hiddenPaths = [...new Set([...hiddenPaths, ...hidden, ...aliases])];
    const shown = outside.filter(({ type }) => !KERNEL_TYPE.test(type));
    this.#mountpoints = [...new Set(shown.map(({ mountpoint }) => mountpoint))].toSorted();
  }

  below({ source, target }: Bind): readonly Bind[] {
    return this.#mountpoints
      .filter((path) => path !== source && isAtOrBelow(source, path))
      .map((path) => ({ source: path, target: posix.join(target, posix.relative(source, path)) }));
  }
}

/** Where mounts of the same file system show a path, or a part of it. @param own - the mount that contains it */
function aliasesOf(path: string, own: MountInfo | undefined, mounts: readonly MountInfo[]): readonly string[] {
  if (own === undefined) return [];
  const inFileSystem = posix.join(own.root, posix.relative(own.mountpoint, path));
  return mounts.flatMap(({ deviceId, root, mountpoint }) => {
    if (deviceId !== own.deviceId) return [];
    if (isAtOrBelow(inFileSystem, root)) return [mountpoint];
    return isAtOrBelow(root, inFileSystem) ? [posix.join(mountpoint, posix.relative(root, inFileSystem))] : [];
  });
}
