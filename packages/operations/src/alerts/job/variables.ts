// The variables through which the commands and the watcher's job exchange settings and state.
import type { ApiClient, Variable } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { NOTIFICATIONS_NAMESPACE } from '@steppe/domain/internal';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { FORMAT_NAMES } from '../receivers/formats.js';

/** The name of the namespace, of the job and of the policy. */
export const NOTIFICATIONS = NOTIFICATIONS_NAMESPACE;
export const TRIAL_JOB = `${NOTIFICATIONS}-trial`;
/** A trial job prints this word after a success, and otherwise the cause of its failure. */
export const DELIVERED = 'delivered';
/**
 * This variable has the items `watcher` (the active allocation), `told` (the alerts) and `receiver` (a digest of the
 * webhook).
 */
export const STATE_PATH = 'watcher/state';
/** These variables have the items `FailedAt` and `Error`, and get `RecoveredAt` after the next success. */
export const FAILURE_PATHS = { send: 'watcher/message-failure', ping: 'watcher/ping-failure' } as const;

const ADDRESS = v.pipe(v.string(), v.url());
const SETTINGS = v.object({
  webhook: ADDRESS,
  format: v.picklist(FORMAT_NAMES),
  ping: v.union([ADDRESS, v.literal('')]),
  skip: v.array(v.string()),
  /** The ID of the only node that may run the job, or empty. */
  node: v.string(),
});
export type Settings = v.InferOutput<typeof SETTINGS>;

/** The tasks of a job can read this variable without a policy. */
export const settingsPath = (job: string): string => `nomad/jobs/${job}`;

export const readVariable = (client: ApiClient, path: string, signal?: AbortSignal): Promise<Variable | undefined> =>
  unlessMissing(client.get('/v1/var/{path}', { path }, { signal }));

export async function readSettings(client: ApiClient, job: string): Promise<Settings | undefined> {
  return tryDecodeJson(SETTINGS, (await readVariable(client, settingsPath(job)))?.Items?.['settings'] ?? '');
}

/** Writes the settings if they have changed, and returns the index of their last change. */
export async function writeSettings(client: ApiClient, job: string, settings: Settings): Promise<number> {
  const Items = { settings: JSON.stringify(settings) };
  const before = await readVariable(client, settingsPath(job));
  if (before?.Items?.['settings'] === Items.settings) return before.ModifyIndex;
  return (await client.put('/v1/var/{path}', { path: settingsPath(job) }, { Items })).ModifyIndex;
}
