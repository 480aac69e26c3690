import type { Directory } from '@steppe/client/files';
import {
  isMountedFile,
  openBelow,
  readRegular,
  recordsDirectory,
  taskOwner,
  updateFile,
  using,
} from '@steppe/client/files';
import { PRIVATE_DIR } from '@steppe/client/internal';
import type { Clock } from '@steppe/runtime';
import { mkdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { parseJsonObject } from '../connection/json-object.js';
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
  /** Removes the copies that are on disk. Never rejects. */
  discard(): Promise<void>;
}

const TOKEN_FILE = 'vault_token';
const RECORD_FILE = 'vault-token.json';
const FORMAT = 1;
const MAX_RECORD_BYTES = 65_536;
const PLANS = ['renew', 'replace', 'keep', 'invalid'] as const;

/** Only the record is ever read: a task could put any token into the files of its own directory. */
export class DiskTokenFiles implements TokenFiles {
  readonly #taskDir: () => string;
  readonly #clock: Clock;

  constructor(taskDir: () => string, { clock }: { readonly clock: Clock }) {
    this.#taskDir = taskDir;
    this.#clock = clock;
  }

  async load(): Promise<TokenRecord | undefined> {
    try {
      const file = using(this.#openRecords(), (records) => records.entry(RECORD_FILE));
      return this.#decode((await using(file, () => readRegular(file, MAX_RECORD_BYTES))).toString());
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
  }

  async save({ token, isChangePending }: TokenRecord): Promise<void> {
    // JSON has `null` for a token that never expires.
    const expiresAtMs = Math.round(token.expiresAtMs + this.#aheadMs);
    const content = Buffer.from(JSON.stringify({ format: FORMAT, ...token, expiresAtMs, isChangePending }));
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
    using(this.#open(), (task) => task.mkdir(PRIVATE_DIR, 0o700));
    await using(this.#open(PRIVATE_DIR), (own) => updateFile(own, TOKEN_FILE, content, { mode: 0o600 }));
  }

  async discard(): Promise<void> {
    const remove = async (open: () => Directory, name: string): Promise<void> =>
      using(open(), (directory) => directory.unlink(name));
    await Promise.allSettled([
      remove(() => this.#openRecords(), RECORD_FILE),
      remove(() => this.#open(PRIVATE_DIR), TOKEN_FILE),
    ]);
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
    const { format, value, lifetimeMs, expiresAtMs: endMs, isChangePending, ...rest } = parseJsonObject(text) ?? {};
    const plan = PLANS.find((each) => each === rest['plan']);
    const isToken = typeof value === 'string' && VALID_TOKEN.test(value);
    const hasTimes = typeof lifetimeMs === 'number' && (typeof endMs === 'number' || endMs === null);
    if (format !== FORMAT || plan === undefined || !isToken || !hasTimes)
      throw new Error(`${RECORD_FILE} is not valid`);
    const expiresAtMs = endMs === null ? Number.POSITIVE_INFINITY : endMs - this.#aheadMs;
    return { token: { value, lifetimeMs, expiresAtMs, plan }, isChangePending: isChangePending === true };
  }
}
