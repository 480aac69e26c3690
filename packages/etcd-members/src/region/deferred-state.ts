import type { Clock, Logger, Phase, Startable } from '@steppe/runtime';
import { abortable, withDeadline } from '@steppe/runtime/internal';
import type {
  Commit,
  EngineLimits,
  EngineSink,
  EngineFault,
  Leader,
  Leadership,
  ServerState,
  StateEngine,
  StateImage,
} from '@steppe/state';
import { errorMessage, SteppeError } from '@steppe/values';

export interface DeferredStateOptions {
  /** Limits until the storage is known. */
  readonly limits: EngineLimits;
  readonly rpcAddress: () => string;
  /** How long `open` waits for the state, in milliseconds. */
  readonly openMs: () => number;
}

export interface DeferredStateDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Resolves when the storage is known. */
  readonly prepare: () => Promise<ServerState>;
  readonly trouble: () => EngineFault | undefined;
  readonly close: () => Promise<void>;
}

/**
 * State whose storage is only determined after startup, for example once the other servers have been discovered. Until
 * then it has no leader and rejects writes.
 */
export class DeferredState {
  readonly engine: StateEngine;
  readonly leadership: DeferredLeadership;

  constructor(options: DeferredStateOptions, deps: DeferredStateDeps) {
    this.leadership = new DeferredLeadership(options.rpcAddress);
    this.engine = new DeferredEngine(options, deps, this.leadership);
  }
}

class DeferredEngine implements StateEngine {
  readonly kind = 'etcd';
  readonly #options: DeferredStateOptions;
  readonly #deps: DeferredStateDeps;
  readonly #leadership: DeferredLeadership;
  readonly #openedAt: number;
  #state: ServerState | undefined;
  #isClosed = false;

  constructor(options: DeferredStateOptions, deps: DeferredStateDeps, leadership: DeferredLeadership) {
    this.#options = options;
    this.#deps = deps;
    this.#leadership = leadership;
    this.#openedAt = deps.clock.monotonic();
  }

  get limits(): EngineLimits {
    return this.#state?.engine.limits ?? this.#options.limits;
  }

  get isWritable(): boolean {
    return this.#state?.engine.isWritable ?? false;
  }

  get ageMs(): number {
    return this.#state?.engine.ageMs ?? this.#deps.clock.monotonic() - this.#openedAt;
  }

  get trouble(): EngineFault | undefined {
    const ofMember = this.#deps.trouble();
    return ofMember?.isWritable === false ? ofMember : (this.#state?.engine.trouble ?? ofMember);
  }

  get shortage(): StateEngine['shortage'] {
    return this.#state?.engine.shortage;
  }

  async open(sink: EngineSink): Promise<void> {
    const opening = this.#open(sink);
    // Once `open` has returned, no caller would see the error.
    opening.catch((error: unknown) => {
      this.#deps.logger.error('failed to open the state', { error: errorMessage(error) });
    });
    await withDeadline({ clock: this.#deps.clock, timeoutMs: this.#options.openMs() }, (signal) =>
      abortable(opening, signal).catch((error: unknown) => {
        if (!signal.aborted) throw error;
      }),
    );
  }

  async append(mutations: Parameters<StateEngine['append']>[0]): Promise<number> {
    return this.#requireEngine().append(mutations);
  }

  async replace(image: StateImage): Promise<number> {
    return this.#requireEngine().replace(image);
  }

  async catchUp(): Promise<void> {
    if (this.#state === undefined) {
      const reason = this.#deps.trouble()?.message ?? 'the servers have not found each other yet';
      throw new SteppeError({ code: 'STATE_ENGINE_UNAVAILABLE' }, `the state is not available: ${reason}`);
    }
    await this.#state.engine.catchUp();
  }

  tail(index: number): readonly Commit[] | undefined {
    return this.#state?.engine.tail(index);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#state?.engine.close();
    await this.#deps.close();
  }

  async #open(sink: EngineSink): Promise<void> {
    const state = await this.#deps.prepare();
    if (this.#isClosed) return;
    await state.engine.open(sink);
    this.#state = state;
    await this.#leadership.use(state.leadership);
  }

  /** @throws STATE_NOT_LEADER */
  #requireEngine(): StateEngine {
    if (this.#state !== undefined) return this.#state.engine;
    throw new SteppeError({ code: 'STATE_NOT_LEADER' }, 'No cluster leader');
  }
}

/** The wrapped leadership needs no abort signal. */
const NEVER = { signal: new AbortController().signal };

class DeferredLeadership implements Leadership, Startable {
  readonly name = 'leadership';
  readonly phase: Phase = 'work';
  readonly #rpcAddress: () => string;
  readonly #listeners = new Set<(isLeader: boolean) => void>();
  #current: ServerState['leadership'] | undefined;
  #isStarted = false;
  #isStopped = false;

  constructor(rpcAddress: () => string) {
    this.#rpcAddress = rpcAddress;
  }

  get isLeader(): boolean {
    return this.#current?.isLeader ?? false;
  }

  get term(): number {
    return this.#current?.term ?? 0;
  }

  leader(): Leader | undefined {
    return this.#current?.leader();
  }

  peers(): readonly string[] {
    return this.#current?.peers() ?? [this.#rpcAddress()];
  }

  onDidChange(listener: (isLeader: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  get transfer(): Leadership['transfer'] {
    return this.#current?.transfer?.bind(this.#current);
  }

  async start(): Promise<void> {
    this.#isStarted = true;
    await this.#current?.start(NEVER);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#current?.stop(NEVER);
  }

  /** Delegates to this leadership from now on. */
  async use(current: ServerState['leadership']): Promise<void> {
    if (this.#isStopped) return;
    this.#current = current;
    current.onDidChange((isLeader) => {
      for (const listener of this.#listeners) listener(isLeader);
    });
    if (this.#isStarted) await current.start(NEVER);
  }
}
