import type { ApiClient } from '@steppe/api';
import { formatOf, hostOf, installWatcher, readWatcher, type Settings } from '@steppe/operations/alerts/internal';
import { skippedChecks } from '@steppe/operations/diagnosis/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { readInventory } from '../machine/inventory.js';
import { resolveNodeId } from '../node/node-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand, UsageError } from '../shared/command.js';
import { createInstallSession } from '../shared/install-session.js';
import { createNotificationsClient } from './notifications-client.js';
import { readReceiver, RECEIVER_FLAGS } from './receiver-flags.js';
import { sendWatcherProgram } from './watcher-program.js';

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
    const listServerNodes = async (): Promise<string[]> =>
      (await readInventory(context)).flatMap((each) => (each.server && each.client?.id) ?? []);
    await installWatcher(createInstallSession(client, context.io), {
      settings,
      sendProgram: sendWatcherProgram,
      listServerNodes,
    });
    return 0;
  },
});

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
