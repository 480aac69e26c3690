import { isUuid } from '@steppe/domain';
import type { Clock } from '@steppe/runtime';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { unmount } from '../alloc-fs/mount-programs.js';
import { parseMountInfo } from '../host/mount-table.js';
import { runProgram } from '../host/run-program.js';
import type { BridgeOptions } from '../networks/bridge-options.js';
import { removeCgroups } from './remove-cgroups.js';
import { removeNetworks } from './remove-networks.js';

interface StoppedNode {
  readonly id: string;
  /** The parents of the directories of its allocations. */
  readonly allocDirs: readonly string[];
  readonly cgroupParent: string;
  readonly bridge: BridgeOptions;
}

/** Removes the cgroups, mounts and networks of a node whose agent and tasks have stopped. @returns what was kept */
export async function uninstallNode(node: StoppedNode, clock: Clock): Promise<readonly string[]> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return [];
  const parents = node.allocDirs.filter((path) => existsSync(path)).map((path) => realpathSync(path));
  const allocIds = parents.flatMap((path) => readdirSync(path)).filter(isUuid);
  const kept = await removeCgroups(node.cgroupParent, allocIds, clock);
  const isOfAllocation = (path: string): boolean =>
    parents.some((parent) => path.startsWith(`${parent}/`) && path.slice(parent.length).split('/').some(isUuid));
  // Inner mounts go first.
  const mounts = (await readMountpoints()).filter(isOfAllocation).toSorted().toReversed();
  // One may disappear together with its peer, so the table is read again below.
  if (mounts.length > 0) await unmount(mounts).catch(() => undefined);
  const stuck = (await readMountpoints()).filter(isOfAllocation);
  if (stuck.length > 0) throw new Error(`Failed to unmount ${stuck.join(', ')}.`);
  return [...kept, ...(await removeNetworks(node.id, node.bridge))];
}

export async function readMountpoints(): Promise<readonly string[]> {
  if (process.platform === 'linux') {
    return parseMountInfo(readFileSync('/proc/self/mountinfo', 'utf8')).map(({ mountpoint }) => mountpoint);
  }
  const lines = (await runProgram('mount', [])).trim().split('\n');
  return lines.map((line) => line.slice(line.indexOf(' on ') + ' on '.length, line.lastIndexOf(' (')));
}
