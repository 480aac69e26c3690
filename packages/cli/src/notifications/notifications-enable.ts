import type { ApiClient, NodeListStub } from '@steppe/api';
import {
  applyJobPolicy,
  awaitAllocation,
  ensureNamespace,
  hasNamespace,
  registerJob,
  requireRoom,
  runsProgram,
} from '@steppe/apps/internal';
import {
  canRunWatcher,
  formatOf,
  hostOf,
  NOTIFICATIONS,
  placementOf,
  readWatcher,
  WATCHER_POLICY,
  watcherJob,
  writeSettings,
  type Placement,
  type Settings,
} from '@steppe/operations/alerts/internal';
import { skippedChecks } from '@steppe/operations/diagnosis/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { eventPrinter } from '../app/event-printer.js';
import { readInventory } from '../machine/inventory.js';
import { resolveNodeId } from '../node/node-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand, UsageError } from '../shared/command.js';
import { createNotificationsClient } from './notifications-client.js';
import { readReceiver, RECEIVER_FLAGS } from './receiver-flags.js';
import { sendWatcherProgram, tryDelivery, type Trial } from './try-delivery.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...RECEIVER_FLAGS,
  skip: { kind: 'strings', value: 'check', usage: 'checks or groups to skip, as for doctor; initially none' },
  node: { kind: 'string', value: 'node id or prefix', usage: 'the only node that may run the watcher; initially any' },
} as const satisfies FlagTable;

interface Context {
  readonly flags: FlagValues<typeof FLAGS>;
  readonly io: CliIo;
}

export const notificationsEnable = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Runs a job that watches the region as `steppe doctor` does, and tells a webhook when a problem begins or ends. It first sends a test message from a node, and changes nothing if that fails. Settings carry over to later runs; an empty -ping, -skip or -node removes one.',
  run: async (context) => {
    const client = createNotificationsClient(context);
    const settings = await chooseSettings(client, context);
    const existed = await hasNamespace(client, NOTIFICATIONS);
    await ensureNamespace(client, NOTIFICATIONS, 'The watcher of `steppe notifications`');
    const trial = { client, io: context.io, settings, program: await sendWatcherProgram(client) };
    const placement = await tryNodes(trial, context).catch(async (error: unknown) => {
      if (!existed) await client.delete('/v1/namespace/{name}', { name: NOTIFICATIONS }).catch(() => undefined);
      throw error;
    });
    await startWatcher(trial, placement);
    return 0;
  },
});

/** Updates the watcher to the program of this version, if it has another. */
export async function renewWatcher(client: ApiClient, io: CliIo): Promise<void> {
  const { job, settings } = await readWatcher(client);
  if (settings === undefined || job?.Stop !== false) return;
  const program = await sendWatcherProgram(client);
  if (runsProgram(job, program)) return;
  io.writeOut('==> Renewing the watcher of the notifications\n');
  const placement = placementOf(job, settings.node);
  await requireRoom(client, watcherJob(program, placement, 0));
  await startWatcher({ client, io, program, settings }, placement);
}

async function chooseSettings(client: ApiClient, { flags, io }: Context): Promise<Settings> {
  const given = await readReceiver(flags, io);
  const earlier = (await readWatcher(client)).settings;
  const skip = flags.skip?.flatMap((each) => each.split(/[\s,]+/)).filter(Boolean) ?? earlier?.skip ?? [];
  skippedChecks(skip);
  const webhook = given.webhook ?? earlier?.webhook;
  if (!webhook) throw new UsageError('Name the receiver with -webhook, -webhook-file or STEPPE_WEBHOOK');
  const keptFormat = hostOf(webhook) === hostOf(earlier?.webhook) ? earlier?.format : undefined;
  return {
    webhook,
    format: given.format ?? keptFormat ?? formatOf(new URL(webhook)),
    ping: given.ping ?? earlier?.ping ?? '',
    skip,
    node: flags.node === undefined ? (earlier?.node ?? '') : await resolveNodeId(client, flags.node),
  };
}

/**
 * Prefers nodes on the machines of servers, because the watcher's token reads all jobs. A second such node gets a
 * standby.
 */
async function tryNodes(trial: Trial, context: Context): Promise<Placement> {
  const { client, program, settings } = trial;
  const only = settings.node;
  const onServers = (await readInventory(context)).flatMap((each) => (each.server && each.client?.id) ?? []);
  const rank = ({ ID }: NodeListStub): number => Number(!onServers.includes(ID));
  const nodes = (await client.get('/v1/nodes'))
    .filter((node) => canRunWatcher(node) && (only === '' || node.ID === only))
    .toSorted((a, b) => rank(a) - rank(b) || a.CreateIndex - b.CreateIndex);
  const chosen: string[] = [];
  for (const node of nodes) {
    if (chosen.length >= (onServers.includes(node.ID) ? 2 : 1)) break;
    if (await tryDelivery(trial, node)) chosen.push(node.ID);
  }
  if (chosen.length === 0)
    throw new Error(
      `${only === '' ? 'No node is' : `The node ${only.slice(0, 8)} of -node is not`} ready and eligible, with the sandbox of the node driver and room for the watcher; see \`steppe node status\`.`,
    );
  const placement = { only, chosen, onServers };
  await requireRoom(client, watcherJob(program, placement, 0));
  return placement;
}

async function startWatcher(trial: Trial, placement: Placement): Promise<void> {
  const { client, io, program, settings } = trial;
  const { job } = await readWatcher(client);
  const index = await writeSettings(client, NOTIFICATIONS, settings);
  await applyJobPolicy(client, NOTIFICATIONS, WATCHER_POLICY);
  await registerJob(client, { Job: watcherJob(program, placement, index) }, job?.JobModifyIndex ?? 0);
  const { Version, CreateIndex } = await client.get('/v1/job/{id}', { id: NOTIFICATIONS });
  const { NodeID, NodeName } = await awaitAllocation({ client, report: eventPrinter(io) }, NOTIFICATIONS, (all) =>
    all.find(
      (each) => each.JobVersion === Version && each.CreateIndex >= CreateIndex && each.ClientStatus === 'running',
    ),
  );
  io.writeOut(`Notifications are on. The watcher runs on the node ${oneLine(NodeName)}.\n`);
  // The scheduler may have chosen a node that has not been tested yet.
  if (!placement.chosen.includes(NodeID)) await tryDelivery(trial, { ID: NodeID, Name: NodeName });
}
