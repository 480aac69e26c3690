// Manages the host volume in which the ingress keeps its keys and its copies of certificates.
import type { ApiClient, Node } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import { CERTIFICATES, INGRESS } from '#ingress-job';
import { messagesTo } from '#workstation';
import type { Session } from '../events.js';
import { createVolume } from '../volumes/app-volumes.js';
import type { IngressVolumes } from './stored-ingress.js';

/** A deletion fails until the old allocation has stopped, so it is tried once a second for this long. */
const DELETION_SECONDS = 40;
const EVERY_SECOND = { baseMs: 1_000, maxMs: 1_000 };

/** Returns the name of the ingress's volume on a node, and creates the volume if there is none. */
export async function ensureVolume(client: ApiClient, { volume, all }: IngressVolumes, node: Node): Promise<string> {
  const known = [volume, ...all].find((each) => each?.NodeID === node.ID);
  if (known !== undefined) return known.Name;
  // The plain name is used only once. All namespaces share the names of a node's volumes, and every node that has a
  // volume of this name would reserve room for the ingress.
  const isFree = all.length === 0 && node.HostVolumes?.[CERTIFICATES] === undefined;
  const name = isFree ? CERTIFICATES : `${CERTIFICATES}-${randomUUID().slice(0, 8)}`;
  await createVolume(client, { name, constraints: [], nodeId: node.ID });
  return name;
}

/** Deletes the volumes that a move has left behind, because they hold copies of private keys. A failure only warns. */
export async function deleteSpareVolumes(
  { client, report }: Session,
  { all }: IngressVolumes,
  kept: string,
): Promise<void> {
  const warn = messagesTo(report, 'warning');
  for (const { ID: id, NodeID } of all.filter(({ Name }) => Name !== kept)) {
    const force = (await unlessMissing(client.get('/v1/node/{id}', { id: NodeID })))?.Status !== 'ready';
    try {
      await retry({ clock: new SystemClock(), backoff: EVERY_SECOND, maxAttempts: force ? 1 : DELETION_SECONDS }, () =>
        unlessMissing(client.delete('/v1/volume/host/{id}', { id, force })),
      );
      if (force) warn(`the disk of the node ${NodeID.slice(0, 8)} may still have the keys of the certificates`);
    } catch (error) {
      warn(
        `the volume ${id} in the namespace ${INGRESS} stays until the next run of this command: ${oneLine(errorMessage(error))}`,
      );
    }
  }
}
