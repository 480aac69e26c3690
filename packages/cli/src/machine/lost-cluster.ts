// Finishes the restore of a cluster whose machines are all lost.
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
  // A lost node keeps its status for some time after the restore, so only its connection tells.
  const connected = new Set<string>();
  for (const { ID: id } of nodes)
    if ((await client.get('/v1/join/status/{id}', { id })).Problem === '') connected.add(id);
  if (connected.size === 0)
    throw new Error('The new client is not connected, so no volume was restored. Repeat this command.');
  // An interrupted run may have evicted a node, and left its volumes.
  const volumes = await client.get('/v1/volumes', { type: 'host', namespace: '*' });
  const known = new Set([...nodes.map(({ ID }) => ID), ...volumes.map(({ NodeID }) => NodeID)]);
  const lostIds = [...known].filter((id) => !connected.has(id));
  for (const id of lostIds) await removeMachine(id, { flags: { yes: true }, io, client, lost: { untilMs, lostIds } });
}
