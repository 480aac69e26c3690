import type { TaskHookContext } from '@steppe/client';
import { TASK_EVENTS } from '@steppe/client/internal';
import { openBelow, recordsDirectory, using } from '@steppe/client/files';
import type { SecretRecord } from '@steppe/extension/internal';
import { SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { readTaskFile, writeTaskFile } from '../files/task-file.js';
import type { TaskPath } from '../files/task-path.js';

const VERSION = 1;
const CIPHER = 'aes-256-gcm';
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * Keeps the Vault secrets of one task across restarts of the agent. The records are where the task cannot write, and
 * are encrypted with a key in its `secrets`, so they end with that tmpfs. A task that changes the key only loses them.
 */
export class SecretRecords {
  readonly #task: Pick<TaskHookContext, 'folders' | 'note'>;
  readonly #name: string;
  #key: Buffer | undefined;
  /** One operation at a time, so that a record is read as it was last written. */
  readonly #operations = new SerialQueue();
  #hasWarned = false;

  /** @param user - each has its own records and key */
  constructor(task: Pick<TaskHookContext, 'folders' | 'note'>, user: 'template' | 'block') {
    this.#task = task;
    this.#name = `${user}-leases`;
  }

  of(id: string): SecretRecord {
    return {
      load: () => this.#operations.run(() => this.#load(id)).catch(() => undefined),
      save: (text) => this.#operations.run(() => (text === undefined ? this.#remove(id) : this.#save(id, text))),
    };
  }

  async #load(id: string): Promise<string | undefined> {
    this.#key ??= await this.#readKey();
    if (this.#key === undefined) return undefined;
    const bytes = await readTaskFile({ root: this.#directory(), path: fileName(id, this.#key) });
    return bytes && decrypt(bytes, this.#key, id);
  }

  async #save(id: string, text: string): Promise<void> {
    try {
      this.#key ??= (await this.#readKey()) ?? randomBytes(KEY_BYTES);
      // Each time, because the task may have emptied its directory.
      await writeTaskFile(this.#keyFile(), this.#key, { mode: 0o600 });
      await mkdir(this.#directory(), { recursive: true, mode: 0o700 });
      const file = { root: this.#directory(), path: fileName(id, this.#key) };
      await writeTaskFile(file, encrypt(text, this.#key, id), { mode: 0o600 });
    } catch (error) {
      // An older record would bring back a secret that has been replaced.
      await this.#remove(id);
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      const warning = `Vault: a restart of the agent will replace secrets that cannot be saved: ${errorMessage(error)}`;
      this.#task.note(TASK_EVENTS.hookMessage(warning));
    }
  }

  async #remove(id: string): Promise<void> {
    if (this.#key === undefined) return;
    const name = fileName(id, this.#key);
    try {
      await using(openBelow(recordsDirectory(this.#task.folders().root), [this.#name]), (parent) =>
        parent.unlink(name),
      );
    } catch {
      // There is none, or it goes with the allocation.
    }
  }

  async #readKey(): Promise<Buffer | undefined> {
    const bytes = await readTaskFile(this.#keyFile()).catch(() => undefined);
    return bytes?.length === KEY_BYTES ? bytes : undefined;
  }

  #keyFile(): TaskPath {
    return { root: this.#task.folders().root, path: `secrets/.${this.#name}.key` };
  }

  #directory(): string {
    return join(recordsDirectory(this.#task.folders().root), this.#name);
  }
}

/** Keyed, because an id contains the values of a write, which a plain digest would let others guess. */
const fileName = (id: string, key: Buffer): string => createHmac('sha256', key).update(id).digest('hex');

/** A version byte, the nonce, the tag and the ciphertext. */
function encrypt(text: string, key: Buffer, id: string): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce).setAAD(Buffer.from(id));
  const body = Buffer.concat([cipher.update(text), cipher.final()]);
  return Buffer.concat([Buffer.of(VERSION), nonce, cipher.getAuthTag(), body]);
}

/** @throws an `Error` if the record is corrupt */
function decrypt(bytes: Buffer, key: Buffer, id: string): string | undefined {
  if (bytes[0] !== VERSION) return undefined;
  const [tagAt, bodyAt] = [1 + NONCE_BYTES, 1 + NONCE_BYTES + TAG_BYTES];
  const decipher = createDecipheriv(CIPHER, key, bytes.subarray(1, tagAt), { authTagLength: TAG_BYTES });
  decipher.setAAD(Buffer.from(id)).setAuthTag(bytes.subarray(tagAt, bodyAt));
  return Buffer.concat([decipher.update(bytes.subarray(bodyAt)), decipher.final()]).toString();
}
