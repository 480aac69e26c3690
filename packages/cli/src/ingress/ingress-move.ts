import type { AllocationListStub, ApiClient, Node } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import {
  accountPath,
  authorityOf,
  CERTIFICATES,
  createVolume,
  INGRESS,
  INGRESS_JOB,
  issuerStorage,
  parseAcmeAccount,
  parseAcmeStorage,
  PROXY_TASK,
  SHARED_STORAGE,
  storeAccount,
  storeCertificate,
  type IngressSettings,
} from '@steppe/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { retry } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { randomUUID } from 'node:crypto';
import { execIn } from '#workstation';
import { resolveNodeId } from '../node/node-lookup.js';
import { readBody } from '../shared/read-body.js';
import type { Place } from './stored-ingress.js';

type Warn = (text: string) => void;
const MAX_STORAGE_BYTES = 64 * 2 ** 20;

const isUsable = ({ Status, SchedulingEligibility }: Pick<Node, 'Status' | 'SchedulingEligibility'>): boolean =>
  Status === 'ready' && SchedulingEligibility === 'eligible';

/** The ingress never moves by itself, because the domains lead to its node. */
export async function chooseNode(
  client: ApiClient,
  given: string | undefined,
  current: string | undefined,
): Promise<Node> {
  const nodes = await client.get('/v1/nodes', {});
  const [named, namesake] = nodes.filter((node) => node.Name === given && isUsable(node));
  const [oldest] = nodes
    .filter(isUsable)
    .toSorted(
      (a, b) => Number(b.NodePool === 'default') - Number(a.NodePool === 'default') || a.CreateIndex - b.CreateIndex,
    );
  const id =
    given === undefined
      ? (current ?? oldest?.ID)
      : named !== undefined && namesake === undefined
        ? named.ID
        : await resolveNodeId(client, given);
  if (id === undefined) throw new Error('The region has no node that is ready and eligible; see `steppe node status`.');
  const node = await unlessMissing(client.get('/v1/node/{id}', { id }));
  if (node !== undefined && (isUsable(node) || (id === current && node.Status === 'ready' && !node.Drain))) return node;
  const state = node === undefined ? 'gone' : node.Status === 'ready' ? 'not eligible' : node.Status;
  throw new Error(
    `The node ${id.slice(0, 8)} is ${state}. Pass -node with another one, to move the ingress there; see \`steppe node status\`.`,
  );
}

export const findRunning = async (client: ApiClient): Promise<AllocationListStub | undefined> =>
  (await unlessMissing(client.get('/v1/job/{id}/allocations', INGRESS_JOB)))?.find(
    ({ ClientStatus, DesiredStatus, DeploymentStatus }) =>
      ClientStatus === 'running' && DesiredStatus === 'run' && DeploymentStatus?.Canary !== true,
  );

/** @returns the name of its volume on a node */
export async function ensureVolume(client: ApiClient, { volume, all }: Place, node: Node): Promise<string> {
  const known = [volume, ...all].find((each) => each?.NodeID === node.ID);
  if (known !== undefined) return known.Name;
  // All namespaces share the names of a node's volumes, and each node with a volume of its name keeps room for the ingress.
  const isFree = all.length === 0 && node.HostVolumes?.[CERTIFICATES] === undefined;
  const name = isFree ? CERTIFICATES : `${CERTIFICATES}-${randomUUID().slice(0, 8)}`;
  await createVolume(client, { name, requirements: [], nodeId: node.ID });
  return name;
}

/** They have copies of the keys. */
export async function deleteSpareVolumes(client: ApiClient, { all }: Place, kept: string, warn: Warn): Promise<void> {
  for (const { ID: id, NodeID } of all.filter(({ Name }) => Name !== kept)) {
    const force = (await unlessMissing(client.get('/v1/node/{id}', { id: NodeID })))?.Status !== 'ready';
    try {
      // The old allocation is still stopping.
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
 * Stores what the Traefik that has ordered so far keeps in its file. The controller reads the same file, but not on another
 * node, nor if a container has written it as root.
 */
export async function takeOverStorage(
  client: ApiClient,
  id: string,
  { server, controller }: IngressSettings,
  warn: Warn,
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
    warn(
      `the ingress may have to ${controller === undefined ? 'order its certificates again, because they' : 'register another ACME account, because the present one'} could not be copied: ${oneLine(errorMessage(error))}`,
    );
  }
}
