import { isUuid } from '@steppe/domain';
import { silentLogger, type Clock } from '@steppe/runtime';
import { parseMountInfo } from '@steppe/runtime/internal';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { unmount } from '../alloc-fs/mount-programs.js';
import { runProgram } from '../host/run-program.js';
import { loadBindFilter } from '../ingress/bind-filter-loader.js';
import { PORT_RECORD, readPortRecord } from '../ingress/port-record.js';
import { reserveSourcePorts } from '../ingress/source-ports.js';
import type { BridgeOptions } from '../networks/bridge-options.js';
import { CNI_RECORDS } from '../networks/cni/cni-port.js';
import { removeCgroups } from './remove-cgroups.js';
import { removeNetworks } from './remove-networks.js';

interface StoppedNode {
  readonly id: string;
  /** The parents of the directories of its allocations. */
  readonly allocDirs: readonly string[];
  readonly stateDir?: string;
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
  await releaseIngressPorts(node);
  return [...kept, ...(await releaseCniAttachments(node, clock)), ...(await removeNetworks(node.id, node.bridge))];
}

async function releaseIngressPorts({ id, stateDir }: StoppedNode): Promise<void> {
  if (stateDir === undefined) return;
  const { ports, reserved } = await readPortRecord(join(stateDir, PORT_RECORD));
  // Failures are ignored, because an agent on such a machine could not guard the ports either.
  if (ports.length > 0)
    await Promise.allSettled([loadBindFilter(id, { ports: [], passes: [] }), reserveSourcePorts([], reserved)]);
}

async function releaseCniAttachments({ stateDir }: StoppedNode, clock: Clock): Promise<readonly string[]> {
  if (stateDir === undefined) return [];
  const { CniAttachments } = await import('../networks/cni/cni-attachments.js');
  const deps = { records: join(stateDir, CNI_RECORDS), signal: AbortSignal.abort(), clock, logger: silentLogger };
  return new CniAttachments(undefined, deps).releaseAll();
}

export async function readMountpoints(): Promise<readonly string[]> {
  if (process.platform === 'linux') {
    return parseMountInfo(readFileSync('/proc/self/mountinfo', 'utf8')).map(({ mountpoint }) => mountpoint);
  }
  const lines = (await runProgram('mount', [])).trim().split('\n');
  return lines.map((line) => line.slice(line.indexOf(' on ') + ' on '.length, line.lastIndexOf(' (')));
}
