// A short job sends the test message, because it is the watcher's node that must reach the receiver.
import type { ApiClient } from '@steppe/api';
import { listProgram, runTrial, sendProgram, type ShippedProgram } from '@steppe/apps/internal';
import {
  DELIVERED,
  hostOf,
  settingsPath,
  TRIAL_JOB,
  trialJob,
  writeSettings,
  type Settings,
} from '@steppe/operations/alerts/internal';
import { oneLine } from '@steppe/values/internal';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';

export interface Trial {
  readonly client: ApiClient;
  readonly io: CliIo;
  readonly program: ShippedProgram;
  readonly settings: Settings;
}

export const WATCHER_PROGRAM = { packageName: '@steppe/cli', name: 'doctor-watch', from: import.meta.url };

export const sendWatcherProgram = (client: ApiClient): Promise<ShippedProgram> =>
  sendProgram(client, listProgram(WATCHER_PROGRAM));

/**
 * Sends a test message from a node. Resolves to false if the node has no room for the job, and rejects if the delivery
 * fails.
 */
export async function tryDelivery(
  { client, io, program, settings }: Trial,
  node: { readonly ID: string; readonly Name: string },
): Promise<boolean> {
  const name = oneLine(node.Name);
  const stop = new AbortController();
  const restore = io.onInterrupt(() => stop.abort(new Error('Interrupted')));
  try {
    await writeSettings(client, TRIAL_JOB, settings);
    const session = { client, report: eventPrinter(io), signal: stop.signal };
    const trial = await runTrial(session, { Job: trialJob(program, node.ID) }, () =>
      io.writeOut(`Sending a test message from the node ${name}\n`),
    );
    if (trial === undefined) return false;
    const outcome = trial.failure ?? (trial.output.trim() || 'its result cannot be read');
    if (outcome !== DELIVERED) throw new Error(`The test has failed on the node ${name}: ${oneLine(outcome)}`);
    const ping = settings.ping && `, and ${hostOf(settings.ping)} a ping`;
    io.writeOut(`${hostOf(settings.webhook)} has accepted it in the format ${settings.format}${ping}.\n`);
    return true;
  } finally {
    restore();
    await client.delete('/v1/var/{path}', { path: settingsPath(TRIAL_JOB) });
  }
}
