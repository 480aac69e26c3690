// Moves Steppe's own jobs off a node that is removed. Each is pinned to its node, so no drain would move it.
import type { ApiClient, Job, NodeListStub } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { ingressSettingsOf } from '@steppe/apps/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { NOTIFICATIONS } from '@steppe/operations/alerts/internal';
import { BACKUPS_JOB } from '@steppe/operations/backups/internal';
import { errorMessage, parseGoFlags } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { warnTo } from '../app/event-printer.js';
import { backupsEnable } from '../backups/backups-enable.js';
import { ingressEnable } from '../ingress/ingress-enable.js';
import { notificationsEnable } from '../notifications/notifications-enable.js';
import type { CliIo } from '../shared/cli-io.js';
import type { Command } from '../shared/command.js';
import type { Step } from './machines.js';

const WATCHER_JOB = { id: NOTIFICATIONS, namespace: NOTIFICATIONS };

/** The jobs that are pinned to the node. */
export type PinnedJobs = Readonly<Record<'ingress' | 'watcher' | 'backups', Job | undefined>>;

export const isBuiltIn = ({ Namespace }: Job): boolean =>
  [INGRESS_JOB, WATCHER_JOB, BACKUPS_JOB].some(({ namespace }) => namespace === Namespace);

export async function readPinnedJobs(client: ApiClient, nodeId: string): Promise<PinnedJobs> {
  const read = async (key: { readonly id: string; readonly namespace: string }): Promise<Job | undefined> => {
    const job = await unlessMissing(client.get('/v1/job/{id}', key));
    return job?.Stop === false && job.Constraints?.some(({ RTarget }) => RTarget === nodeId) ? job : undefined;
  };
  return { ingress: await read(INGRESS_JOB), watcher: await read(WATCHER_JOB), backups: await read(BACKUPS_JOB) };
}

export function serviceSteps(
  { ingress, watcher }: PinnedJobs,
  heir: NodeListStub,
  io: CliIo,
): readonly (Step | false)[] {
  const [name, node] = [oneLine(heir.Name), heir.ID];
  const moveIngress = async (): Promise<void> => {
    const { driver, namespaces: [namespace = 'default'] = [] } = ingressSettingsOf(ingress) ?? {};
    // An update tries the program first, and so finds out at once that the node lacks it.
    const words = [`-node=${node}`, `-namespace=${namespace}`, `-update=${driver === 'exec'}`];
    const code = await runCommand(ingressEnable, words, io).catch((cause: unknown) => {
      const advice = driver === 'exec' ? `\nRepeating \`steppe machine add\` for ${name} copies Traefik there.` : '';
      throw new Error(`${errorMessage(cause)}${advice}`, { cause });
    });
    if (code !== 0) throw new Error('The ingress has not moved.');
  };
  return [
    ingress !== undefined && { text: `move the ingress to ${name}. Point your domains there`, run: moveIngress },
    watcher !== undefined && {
      text: `move the notifications to ${name}`,
      run: () =>
        attempt(`notifications enable -node=${node}`, io, () => runCommand(notificationsEnable, [`-node=${node}`], io)),
    },
  ];
}

/** The new node gets a management token, so the backups choose it by their own rule. */
export const backupsStep = ({ backups }: PinnedJobs, io: CliIo): Step | false =>
  backups !== undefined && {
    text: 'move the backups to the machine of a server, and make one there',
    run: () => attempt('backups enable', io, () => runCommand(backupsEnable, [], io)),
  };

const runCommand = async (command: Command, words: readonly string[], io: CliIo): Promise<number> =>
  command.run({ flags: parseGoFlags(words, command.flags).values, args: [], io });

/** A receiver or a bucket that fails must not keep a machine in the cluster. */
async function attempt(command: string, io: CliIo, run: () => Promise<number>): Promise<void> {
  try {
    await run();
  } catch (error) {
    warnTo(io)(`${errorMessage(error)} Remove the cause, and run \`steppe ${command}\`.`);
  }
}
