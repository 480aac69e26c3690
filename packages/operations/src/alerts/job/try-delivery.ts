// A short job sends the test message, because it is the watcher's node that must reach the receiver.
import { runTrial, type ShippedProgram } from '@steppe/apps/internal';
import { oneLine } from '@steppe/values/internal';
import type { InstallSession } from '../../install-session.js';
import { hostOf } from '../receivers/delivery.js';
import { DELIVERED, settingsPath, TRIAL_JOB, writeSettings, type Settings } from './variables.js';
import { trialJob } from './watcher-job.js';

export interface WatcherSetup extends InstallSession {
  readonly program: ShippedProgram;
  readonly settings: Settings;
}

/**
 * Sends a test message from a node. Resolves to false if the node has no room for the job, and rejects if the delivery
 * fails.
 */
export async function tryDelivery(
  { client, report, print, interruptibly, program, settings }: WatcherSetup,
  node: { readonly ID: string; readonly Name: string },
): Promise<boolean> {
  const name = oneLine(node.Name);
  try {
    await writeSettings(client, TRIAL_JOB, settings);
    const announce = (): void => print(`Sending a test message from the node ${name}`);
    const trial = await interruptibly((signal) =>
      runTrial({ client, report, signal }, { Job: trialJob(program, node.ID) }, announce),
    );
    if (trial === undefined) return false;
    const outcome = trial.failure ?? (trial.output.trim() || 'its result cannot be read');
    if (outcome !== DELIVERED) throw new Error(`The test has failed on the node ${name}: ${oneLine(outcome)}`);
    const ping = settings.ping && `, and ${hostOf(settings.ping)} a ping`;
    print(`${hostOf(settings.webhook)} has accepted it in the format ${settings.format}${ping}.`);
    return true;
  } finally {
    await client.delete('/v1/var/{path}', { path: settingsPath(TRIAL_JOB) });
  }
}
