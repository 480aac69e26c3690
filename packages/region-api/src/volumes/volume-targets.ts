import type { Allocation, Node, StoredVolume } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain';
import { usersOf, withState } from '@steppe/region';
import type { StateReader, WatchTarget } from '@steppe/state';
import { ALLOCATIONS, HOST_VOLUMES, NODES } from '@steppe/state';
import { isDeepStrictEqual } from 'node:util';

/** What the state of a volume depends on. */
const NODE_OFFERS: WatchTarget<Node> = {
  table: NODES,
  matters: (before, after) =>
    before?.status !== after?.status || !isDeepStrictEqual(before?.hostVolumes, after?.hostVolumes),
};

export const nodesOf = (volumes: readonly StoredVolume[]): readonly WatchTarget[] =>
  Array.from(new Set(volumes.map(({ nodeId }) => nodeId)), (key) => ({ ...NODE_OFFERS, key }));

/** For a volume with its state and the allocations that use it. */
export function volumeTargets(reader: StateReader, key: string): readonly WatchTarget[] {
  const volume = reader.get(HOST_VOLUMES, key);
  if (volume === undefined) return [{ table: HOST_VOLUMES, key }];
  const users = new Set(usersOf(reader, withState(reader, volume)).map(({ id }) => id));
  const allocations: WatchTarget<Allocation> = {
    table: ALLOCATIONS,
    where: { index: 'node', value: volume.nodeId },
    matters: (before, after) =>
      users.has(before?.id ?? '') || (after?.namespace === volume.namespace && mayBeginToUse(before, after)),
  };
  return [{ table: HOST_VOLUMES, key }, ...nodesOf([volume]), allocations];
}

const mayBeginToUse = (before: Allocation | undefined, after: Allocation): boolean =>
  !isClientTerminal(after) && (before?.jobModifyIndex !== after.jobModifyIndex || isClientTerminal(before));
