import { ContainerModule, inject, injectable, Logger, Startable, StateStore } from '@steppe/extension';
import { NOTES } from './stored-notes.js';

/** Logs the number of notes whenever they change, on every server. */
@injectable()
class NoteWatcher implements Startable {
  readonly name = 'note-watcher';
  readonly phase = 'work';
  readonly #stopping = new AbortController();
  #watching: Promise<void> | undefined;

  constructor(
    @inject(StateStore) private readonly state: StateStore,
    @inject(Logger) private readonly logger: Logger,
  ) {}

  /** The agent waits for this, so the loop runs in the background. */
  async start(): Promise<void> {
    this.#watching = this.#watch(this.#stopping.signal);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#watching;
  }

  async #watch(signal: AbortSignal): Promise<void> {
    let seen = 0;
    while (!signal.aborted) {
      if (!(await this.state.waitBeyond({ table: NOTES }, seen, { timeoutMs: 60_000, signal }))) continue;
      const snapshot = this.state.snapshot();
      seen = snapshot.index;
      this.logger.info('notes changed', { count: snapshot.count(NOTES) });
    }
  }
}

/** Return it from an extension only if `roles.server` is true. */
export const noteWatcherModule = new ContainerModule(({ bind }) => {
  bind(Startable).to(NoteWatcher);
});
