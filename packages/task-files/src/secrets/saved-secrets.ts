import type { Variables } from '@steppe/client';
import { recordsDirectory } from '@steppe/client/files';
import { hash, randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { readTaskFile, writeTaskFile } from '../files/task-file.js';
import type { TaskPath } from '../files/task-path.js';

/** What a restarted agent needs of the secrets that a running task was started with. */
export interface SavedSecrets {
  /** The task's variables that contain secrets. */
  readonly variables: Variables;
  /** The secrets that its driver settings refer to. */
  readonly references: Variables;
}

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
  return JSON.parse(bytes.toString()) as SavedSecrets;
}
