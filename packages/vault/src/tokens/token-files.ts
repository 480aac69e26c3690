import { openBelow, readRegular, recordsDirectory, updateFile, using, type Directory } from '@steppe/client/files';
import { isMountedFile, PRIVATE_DIR, taskOwner } from '@steppe/client/internal';
import { lenient, tryDecodeJson } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { isAhead } from '@steppe/runtime/internal';
import * as v from 'valibot';
import type { HeldToken } from './token-life.js';
import { VALID_TOKEN } from './token-requests.js';

/** What a restarted agent needs to know. */
export interface TokenRecord {
  readonly token: HeldToken;
  /** Whether the running task has not been told of this token yet. */
  readonly isChangePending: boolean;
}

/** The places of one task's token. */
export interface TokenFiles {
  /** `undefined` if there is none. Rejects if it is unreadable. */
  load(): Promise<TokenRecord | undefined>;
  save(record: TokenRecord): Promise<void>;
  /** Writes the files in the task's directory. @param options - `isVisible`: also the one that the task can read */
  deliver(token: string, options: { readonly isVisible: boolean }): Promise<void>;
  /** Removes the agent's copies. Never rejects. */
  discard(): Promise<void>;
}

const TOKEN_FILE = 'vault_token';
const RECORD_FILE = 'vault-token';
const KEY_FILE = '.vault-token.key';
const FORMAT = 1;
const MAX_RECORD_BYTES = 65_536;

const RECORD = v.object({
  format: v.literal(FORMAT),
  value: VALID_TOKEN,
  lifetimeMs: v.number(),
  /** Unix milliseconds. JSON has `null` for a token that never expires. */
  expiresAtMs: v.nullable(v.number(), Number.POSITIVE_INFINITY),
  plan: v.picklist(['renew', 'replace', 'keep', 'invalid']),
  isChangePending: lenient.flag,
});

const KEY_BYTES = 32;
const CIPHER = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/**
 * A token is only ever read from the record, which no job can write. The record is encrypted with a key in `private`, so
 * it ends with that tmpfs. A job that replaces the key only loses its token.
 */
export class DiskTokenFiles implements TokenFiles {
  readonly #taskDir: () => string;
  readonly #clock: Clock;
  /** Either new, or the one that has opened the record: never one that a job has chosen. */
  #key: Buffer | undefined;

  constructor(taskDir: () => string, { clock }: { readonly clock: Clock }) {
    this.#taskDir = taskDir;
    this.#clock = clock;
  }

  async load(): Promise<TokenRecord | undefined> {
    const record = await readIfPresent(() => this.#openRecords(), RECORD_FILE, MAX_RECORD_BYTES);
    const key = record && (await readIfPresent(() => this.#open(PRIVATE_DIR), KEY_FILE, KEY_BYTES));
    // A reboot leaves the record without its key.
    if (record === undefined || key === undefined) return undefined;
    const decoded = this.#decode(decrypt(record, key) ?? '');
    this.#key = key;
    return decoded;
  }

  async save({ token, isChangePending }: TokenRecord): Promise<void> {
    const expiresAtMs = Math.round(token.expiresAtMs + this.#aheadMs);
    this.#key ??= randomBytes(KEY_BYTES);
    const content = encrypt(JSON.stringify({ format: FORMAT, ...token, expiresAtMs, isChangePending }), this.#key);
    await this.#writePrivate(KEY_FILE, this.#key);
    await mkdir(recordsDirectory(this.#taskDir()), { recursive: true, mode: 0o700 });
    await using(this.#openRecords(), (records) => updateFile(records, RECORD_FILE, content, { mode: 0o600 }));
  }

  async deliver(token: string, { isVisible }: { readonly isVisible: boolean }): Promise<void> {
    const taskDir = this.#taskDir();
    const content = Buffer.from(token);
    if (isVisible) {
      // The directory decides who can reach the file, and containers may run as any user.
      const keepInode = isMountedFile(taskDir, join(taskDir, 'secrets', TOKEN_FILE));
      const attributes = { mode: 0o644, keepInode, ...taskOwner(taskDir) };
      await using(this.#open('secrets'), (secrets) => updateFile(secrets, TOKEN_FILE, content, attributes));
    }
    await this.#writePrivate(TOKEN_FILE, content);
  }

  async discard(): Promise<void> {
    const remove = async (open: () => Directory, name: string): Promise<void> =>
      using(open(), (directory) => directory.unlink(name));
    await Promise.allSettled([
      remove(() => this.#openRecords(), RECORD_FILE),
      remove(() => this.#open(PRIVATE_DIR), KEY_FILE),
      remove(() => this.#open(PRIVATE_DIR), TOKEN_FILE),
    ]);
  }

  async #writePrivate(name: string, content: Buffer): Promise<void> {
    await using(this.#open(), (task) =>
      using(task.directory(PRIVATE_DIR), async (own) => {
        const disk = task.stats.dev;
        if (own.stats.dev === disk && (task.lstat('secrets')?.dev ?? disk) !== disk) {
          throw new Error(`${own.shownPath} is on disk, because its tmpfs is not mounted`);
        }
        await updateFile(own, name, content, { mode: 0o600 });
      }),
    );
  }

  /** How far the wall clock, which the record uses, is ahead of the monotonic one. */
  get #aheadMs(): number {
    return this.#clock.now() - this.#clock.monotonic();
  }

  #open(...names: readonly string[]): Directory {
    const taskDir = this.#taskDir();
    return openBelow(dirname(taskDir), [basename(taskDir), ...names]);
  }

  #openRecords(): Directory {
    return openBelow(recordsDirectory(this.#taskDir()), []);
  }

  #decode(text: string): TokenRecord {
    const record = tryDecodeJson(RECORD, text);
    if (record === undefined) throw new Error(`${RECORD_FILE} is not valid`);
    const { value, lifetimeMs, plan, isChangePending } = record;
    const nowMs = this.#clock.now();
    // Its end is unknown if the clock was ahead, so it is renewed or replaced at once.
    const isMisdated = Number.isFinite(record.expiresAtMs) && isAhead(record.expiresAtMs - lifetimeMs, nowMs);
    const expiresAtMs = isMisdated ? nowMs : record.expiresAtMs;
    return { token: { value, lifetimeMs, expiresAtMs: expiresAtMs - this.#aheadMs, plan }, isChangePending };
  }
}

async function readIfPresent(open: () => Directory, name: string, maxBytes: number): Promise<Buffer | undefined> {
  try {
    const file = using(open(), (directory) => directory.entry(name));
    return await using(file, () => readRegular(file, maxBytes));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** @returns the nonce, the tag and the ciphertext */
function encrypt(text: string, key: Buffer): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce);
  const body = Buffer.concat([cipher.update(text), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), body]);
}

/** @returns `undefined` if the bytes are corrupt, or belong to another key */
function decrypt(bytes: Buffer, key: Buffer): string | undefined {
  const bodyAt = NONCE_BYTES + TAG_BYTES;
  try {
    const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
    decipher.setAuthTag(bytes.subarray(NONCE_BYTES, bodyAt));
    return Buffer.concat([decipher.update(bytes.subarray(bodyAt)), decipher.final()]).toString();
  } catch {
    return undefined;
  }
}
