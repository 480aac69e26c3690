import { recordsDirectory } from '@steppe/client/files';
import { decodeJson, jsonMap } from '@steppe/domain/decoding/internal';
import { hash, randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import * as v from 'valibot';
import { readTaskFile, writeTaskFile } from '../files/task-file.js';
import type { TaskPath } from '../files/task-path.js';

const SAVED_SECRETS = v.object({
  /** The task's variables that contain secrets. */
  variables: jsonMap(v.string()),
  /** The secrets that its driver settings refer to. */
  references: jsonMap(v.string()),
});
/** What a restarted agent needs of the secrets that a running task was started with. */
export type SavedSecrets = Readonly<v.InferOutput<typeof SAVED_SECRETS>>;

// The values stay in the tmpfs, where the task can change them. Their digest is where it cannot.
const valuesFile = (taskDir: string): TaskPath => ({ root: taskDir, path: 'secrets/.secret-env.json' });
const digestFile = (taskDir: string): TaskPath => ({ root: recordsDirectory(taskDir), path: 'secrets.sha256' });

export async function saveSecrets(taskDir: string, secrets: SavedSecrets): Promise<void> {
  // The salt keeps the digest from confirming a guessed password.
  const bytes = Buffer.from(JSON.stringify({ ...secrets, salt: randomUUID() }));
  await writeTaskFile(valuesFile(taskDir), bytes, { mode: 0o600 });
  await mkdir(recordsDirectory(taskDir), { recursive: true, mode: 0o700 });
  await writeTaskFile(digestFile(taskDir), Buffer.from(hash('sha256', bytes)), { mode: 0o600 });
}

/** @returns `undefined` if nothing was saved. Rejects if the task has changed or removed the file. */
export async function loadSecrets(taskDir: string): Promise<SavedSecrets | undefined> {
  const digest = await readTaskFile(digestFile(taskDir));
  if (digest === undefined) return undefined;
  const file = valuesFile(taskDir);
  const bytes = await readTaskFile(file);
  if (bytes === undefined || hash('sha256', bytes) !== digest.toString()) {
    throw new Error(`${file.path} was changed or removed, so commands in the task lack its secrets until it restarts`);
  }
  return decodeJson(SAVED_SECRETS, bytes.toString(), { subject: file.path });
}
