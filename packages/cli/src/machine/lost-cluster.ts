// Finishes the restore of a cluster whose machines are all lost.
import { isReachable } from '@steppe/apps/internal';
import type { CliIo } from '../shared/cli-io.js';
import { createCommandClient } from '../shared/command.js';
import { removeMachine } from './machine-remove.js';

/**
 * Removes every client that has not connected, which restores its volumes and moves its ingress.
 * @param untilMs - leaves out the backups of volumes that began after this time
 */
export async function removeLostMachines(io: CliIo, untilMs: number | undefined): Promise<void> {
  const client = createCommandClient({ flags: {}, io });
  const nodes = await client.get('/v1/nodes', {});
  const isLost = (id: string): boolean => !nodes.some((node) => node.ID === id && isReachable(node));
  // An interrupted run may have evicted a node, and left its volumes.
  const volumes = await client.get('/v1/volumes', { type: 'host', namespace: '*' });
  for (const id of new Set([...nodes.map(({ ID }) => ID), ...volumes.map(({ NodeID }) => NodeID)].filter(isLost)))
    await removeMachine(id, { flags: { yes: true }, io, client, lost: { untilMs } });
}
