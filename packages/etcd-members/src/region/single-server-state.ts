import type { Clock, Logger } from '@steppe/runtime';
import { renameDurablySync, WakeableSleep } from '@steppe/runtime/internal';
import { LmdbEngine, type EngineSink, type ServerState, type StateImage } from '@steppe/state';
import { existsSync, rmSync } from 'node:fs';

/** The LMDB state of a single server. */
export class SingleServerState {
  readonly #directory: string;
  readonly #logger: Logger;

  constructor(directory: string, { logger }: { readonly logger: Logger }) {
    this.#directory = directory;
    this.#logger = logger;
  }

  /** Whether it has any rows. */
  async exists(): Promise<boolean> {
    return existsSync(this.#directory) && !isEmpty(await this.#read());
  }

  /** Migrates it to another storage, and keeps the original as `<directory>.old`. */
  async moveTo(storage: ServerState, clock: Clock): Promise<void> {
    const image = await this.#read();
    await runAsLeader(storage, clock, async (stored) => {
      // An earlier attempt may have copied it already.
      if (isEmpty(stored)) await storage.engine.replace(image);
    });
    setAside(this.#directory);
    this.#logger.info('migrated the local state to etcd', { index: image.index });
  }

  /** Replaces it with the content of another storage. */
  async takeFrom(storage: ServerState, clock: Clock): Promise<void> {
    const next = `${this.#directory}.new`;
    rmSync(next, { recursive: true, force: true });
    await runAsLeader(storage, clock, async (image) => {
      const engine = new LmdbEngine({ folder: next }, { logger: this.#logger });
      await engine.open(new ImageSink());
      await engine.replace(image);
      await engine.close();
    });
    setAside(this.#directory);
    renameDurablySync(next, this.#directory);
    this.#logger.info('migrated the state from etcd to local storage');
  }

  async #read(): Promise<StateImage> {
    const engine = new LmdbEngine({ folder: this.#directory }, { logger: this.#logger });
    const copy = new ImageSink();
    await engine.open(copy);
    await engine.close();
    return copy.image;
  }
}

/** Captures the image that an engine delivers when it opens. */
class ImageSink implements EngineSink {
  #image: StateImage = { index: 1, tables: new Map() };

  get image(): StateImage {
    return this.#image;
  }

  reset(image: StateImage): void {
    this.#image = image;
  }

  commit(): void {
    // Nothing is written meanwhile.
  }
}

const isEmpty = ({ tables }: StateImage): boolean => [...tables.values()].every(({ rows }) => rows.length === 0);

/** Holds the leadership of a storage that no other server uses while `work` runs. */
async function runAsLeader(
  { engine, leadership }: ServerState,
  clock: Clock,
  work: (image: StateImage) => Promise<void>,
): Promise<void> {
  const copy = new ImageSink();
  const changed = new WakeableSleep({ clock });
  leadership.onDidChange(() => changed.wake());
  await engine.open(copy);
  const { signal } = new AbortController();
  await leadership.start({ signal });
  try {
    while (!leadership.isLeader) await changed.wait();
    await work(copy.image);
  } finally {
    await leadership.stop({ signal });
    await engine.close();
  }
}

/** Renames a directory to `<directory>.old`, replacing any earlier copy. */
function setAside(directory: string): void {
  if (!existsSync(directory)) return;
  rmSync(`${directory}.old`, { recursive: true, force: true });
  renameDurablySync(directory, `${directory}.old`);
}
