// Manages the host volume in which the ingress keeps its keys and its copies of certificates.
import type { ApiClient, Node } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { readBody } from '@steppe/runtime/http/internal';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import {
  accountPath,
  authorityOf,
  CERTIFICATES,
  INGRESS,
  issuerStorage,
  parseAcmeAccount,
  parseAcmeStorage,
  SHARED_STORAGE,
  storeAccount,
  storeCertificate,
  type IngressSettings,
} from '#ingress-job';
import { execIn, messagesTo } from '#workstation';
import type { Session } from '../events.js';
import { createVolume } from '../volumes/app-volumes.js';
import { PROXY_TASK } from './ingress-job.js';
import type { IngressVolumes } from './stored-ingress.js';

const MAX_STORAGE_BYTES = 64 * 2 ** 20;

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
      // The deletion fails until the old allocation has stopped.
      await retry(
        { clock: new SystemClock(), backoff: { baseMs: 1_000, maxMs: 1_000 }, maxAttempts: force ? 1 : 40 },
        () => unlessMissing(client.delete('/v1/volume/host/{id}', { id, force })),
      );
      if (force) warn(`the disk of the node ${NodeID.slice(0, 8)} may still have the keys of the certificates`);
    } catch (error) {
      warn(
        `the volume ${id} in the namespace ${INGRESS} stays until the next run of this command: ${oneLine(errorMessage(error))}`,
      );
    }
  }
}

/**
 * Copies the ACME account and the certificates from the file of an earlier Traefik into variables. The controller reads
 * that file itself, but cannot do so from another node, or if a container has written it as root.
 * @param id - the allocation that has the file
 */
export async function takeOverStorage(
  { client, report }: Session,
  id: string,
  { server, controller }: IngressSettings,
): Promise<void> {
  const authority = authorityOf(server);
  try {
    const file = controller === undefined ? SHARED_STORAGE : issuerStorage(authority, id);
    const output = execIn({ client, report: () => undefined }, { id, task: PROXY_TASK, words: ['cat', file] });
    const text = String(await readBody(output, MAX_STORAGE_BYTES));
    const key = parseAcmeAccount(text, server, controller && authority);
    if (key !== undefined) await storeAccount(client, accountPath(authority), key);
    // A controller has stored the certificates already.
    if (controller === undefined)
      for (const each of parseAcmeStorage(text, server) ?? []) await storeCertificate(client, each);
  } catch (error) {
    const loss =
      controller === undefined
        ? 'order its certificates again, because they'
        : 'register another ACME account, because the present one';
    const message = `the ingress may have to ${loss} could not be copied: ${oneLine(errorMessage(error))}`;
    report({ type: 'warning', message });
  }
}
