import type { ApiClient, NodeListStub } from '@steppe/api';
import {
  applyJobPolicy,
  awaitAllocation,
  ensureNamespace,
  hasNamespace,
  registerJob,
  requireRoom,
  runsProgram,
  type ShippedProgram,
} from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import type { InstallSession } from '../../install-session.js';
import { canRunWatcher } from './manage-watcher.js';
import { readWatcher } from './stored-watcher.js';
import { tryDelivery, type WatcherSetup } from './try-delivery.js';
import { NOTIFICATIONS, writeSettings, type Settings } from './variables.js';
import { placementOf, WATCHER_POLICY, watcherJob, type Placement } from './watcher-job.js';

/** Uploads the watcher's program, which the command line has. */
type SendProgram = (client: ApiClient) => Promise<ShippedProgram>;

interface Installation {
  readonly settings: Settings;
  readonly sendProgram: SendProgram;
  /** Returns the IDs of the nodes that run on the machines of servers. */
  readonly listServerNodes: () => Promise<string[]>;
}

/** Sends a test message from a node, and starts the watcher only if the receiver has accepted it. */
export async function installWatcher(
  session: InstallSession,
  { settings, sendProgram, listServerNodes }: Installation,
): Promise<void> {
  const { client } = session;
  const existed = await hasNamespace(client, NOTIFICATIONS);
  await ensureNamespace(client, NOTIFICATIONS, 'The watcher of `steppe notifications`');
  const setup = { ...session, settings, program: await sendProgram(client) };
  const placement = await tryNodes(setup, listServerNodes).catch(async (error: unknown) => {
    if (!existed) await client.delete('/v1/namespace/{name}', { name: NOTIFICATIONS }).catch(() => undefined);
    throw error;
  });
  await startWatcher(setup, placement);
}

/** Updates the watcher to the program of this version, if it has another. */
export async function renewWatcher(session: InstallSession, sendProgram: SendProgram): Promise<void> {
  const { client, print } = session;
  const { job, settings } = await readWatcher(client);
  if (settings === undefined || job?.Stop !== false) return;
  const program = await sendProgram(client);
  if (runsProgram(job, program)) return;
  print('==> Renewing the watcher of the notifications');
  const placement = placementOf(job, settings.node);
  await requireRoom(client, watcherJob(program, placement, 0));
  await startWatcher({ ...session, program, settings }, placement);
}

/**
 * Prefers nodes on the machines of servers, because the watcher's token reads all jobs. A second such node gets a
 * standby.
 */
async function tryNodes(setup: WatcherSetup, listServerNodes: Installation['listServerNodes']): Promise<Placement> {
  const { client, program, settings } = setup;
  const only = settings.node;
  const onServers = await listServerNodes();
  const rank = ({ ID }: NodeListStub): number => Number(!onServers.includes(ID));
  const nodes = (await client.get('/v1/nodes'))
    .filter((node) => canRunWatcher(node) && (only === '' || node.ID === only))
    .toSorted((a, b) => rank(a) - rank(b) || a.CreateIndex - b.CreateIndex);
  const chosen: string[] = [];
  for (const node of nodes) {
    if (chosen.length >= (onServers.includes(node.ID) ? 2 : 1)) break;
    if (await tryDelivery(setup, node)) chosen.push(node.ID);
  }
  if (chosen.length === 0)
    throw new Error(
      `${only === '' ? 'No node is' : `The node ${only.slice(0, 8)} of -node is not`} ready and eligible, with the sandbox of the node driver and room for the watcher; see \`steppe node status\`.`,
    );
  const placement = { only, chosen, onServers };
  await requireRoom(client, watcherJob(program, placement, 0));
  return placement;
}

async function startWatcher(setup: WatcherSetup, placement: Placement): Promise<void> {
  const { client, report, print, program, settings } = setup;
  const { job } = await readWatcher(client);
  const index = await writeSettings(client, NOTIFICATIONS, settings);
  await applyJobPolicy(client, NOTIFICATIONS, WATCHER_POLICY);
  await registerJob(client, { Job: watcherJob(program, placement, index) }, job?.JobModifyIndex ?? 0);
  const { Version, CreateIndex } = await client.get('/v1/job/{id}', { id: NOTIFICATIONS });
  const { NodeID, NodeName } = await awaitAllocation({ client, report }, NOTIFICATIONS, (all) =>
    all.find(
      (each) => each.JobVersion === Version && each.CreateIndex >= CreateIndex && each.ClientStatus === 'running',
    ),
  );
  print(`Notifications are on. The watcher runs on the node ${oneLine(NodeName)}.`);
  // The scheduler may have chosen a node that has not been tested yet.
  if (!placement.chosen.includes(NodeID)) await tryDelivery(setup, { ID: NodeID, Name: NodeName });
}
