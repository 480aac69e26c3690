import { decodeValue } from '@steppe/domain/decoding/internal';
import type { Logger } from '@steppe/runtime';
import { replaceFile, SerialQueue } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { readRecordFile } from '../host/record-file.js';
import { isServerAddress } from './server-address.js';

export interface RememberedServersOptions {
  /** `undefined` if the node keeps nothing across a restart. */
  readonly file: string | undefined;
  /** Returns the configured servers. */
  readonly seeds: () => readonly string[];
}

const FORMAT = 1;
const MAX_SERVERS = 64;

const SERVERS_FILE = v.object({
  format: v.literal(FORMAT, 'its format is unknown'),
  /** The configured servers at the time of saving. */
  configured: v.message(v.array(v.string()), 'its configured servers are not a list of strings'),
  servers: v.message(
    v.pipe(v.array(v.custom<string>(isServerAddress)), v.maxLength(MAX_SERVERS)),
    `its servers are not a list of at most ${MAX_SERVERS} addresses`,
  ),
});
type SavedList = Omit<v.InferOutput<typeof SERVERS_FILE>, 'format'>;

/** The last list that the servers gave. It survives a restart, but not a change of the configured servers. */
export class RememberedServers {
  readonly #options: RememberedServersOptions;
  readonly #logger: Logger;
  #saved: SavedList | undefined;
  #isWriteFailing = false;
  #isReadQueued = false;
  readonly #accesses = new SerialQueue();

  constructor(options: RememberedServersOptions, { logger }: { readonly logger: Logger }) {
    this.#options = options;
    this.#logger = logger;
  }

  /** Resolves when the file has been read, and all changes so far have been written. Never rejects. */
  settled(): Promise<void> {
    if (!this.#isReadQueued) void this.#accesses.run(() => this.#read());
    this.#isReadQueued = true;
    return this.#accesses.waitUntilDrained();
  }

  async list(): Promise<readonly string[]> {
    await this.settled();
    if (this.#saved === undefined) return [];
    if (isSame(this.#saved.configured, canonical(this.#options.seeds()))) return this.#saved.servers;
    this.remember([]);
    return [];
  }

  /** Saves the list in the background, if it has changed. */
  remember(servers: readonly string[]): void {
    const list = { configured: canonical(this.#options.seeds()), servers: canonical(servers).slice(0, MAX_SERVERS) };
    // The file is read first, to compare the list with it.
    void this.settled();
    void this.#accesses.run(() => this.#write(list));
  }

  async #read(): Promise<void> {
    const { file } = this.#options;
    if (file === undefined) return;
    try {
      this.#saved = decodeValue(SERVERS_FILE, await readRecordFile(file));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
      this.#logger.warn('ignoring the saved server list', { file, error: errorMessage(error) });
    }
  }

  async #write(list: SavedList): Promise<void> {
    const { file } = this.#options;
    const saved = this.#saved;
    const isSaved = saved && isSame(saved.configured, list.configured) && isSame(saved.servers, list.servers);
    if (isSaved === true && !this.#isWriteFailing) return;
    this.#saved = list;
    if (file === undefined) return;
    try {
      await replaceFile(file, JSON.stringify({ format: FORMAT, ...list }));
      this.#isWriteFailing = false;
    } catch (error) {
      // Every heartbeat tries again.
      if (!this.#isWriteFailing)
        this.#logger.warn('failed to save the server list', { file, error: errorMessage(error) });
      this.#isWriteFailing = true;
    }
  }
}

const canonical = (addresses: readonly string[]): string[] => [...new Set(addresses)].toSorted();

const isSame = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((address, index) => address === b[index]);
