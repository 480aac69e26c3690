import type { Logger, Phase, Startable } from '@steppe/runtime';
import type { Leader, Leadership } from './leadership.js';

export interface SingleServerOptions {
  readonly serverId: string;
  /** Known only once the RPC listener has its port. */
  readonly rpcAddress: () => string;
  /**
   * `server.bootstrap_expect`. Other servers cannot share state that is stored on one server, so a region that expects
   * more servers never gets a leader. The agent then runs, logs the reason, and answers every request that needs no
   * leader.
   */
  readonly bootstrapExpect: number;
  /** Returns a promise while this server must stay out of its region, which resolves when it may take part. */
  readonly heldBack?: () => Promise<void> | undefined;
}

/** Leadership for state that is stored on one server, which leads from start to stop. */
export class SingleServerLeadership implements Leadership, Startable {
  readonly name = 'leadership';
  readonly phase: Phase = 'work';
  readonly #options: SingleServerOptions;
  readonly #logger: Logger;
  readonly #listeners = new Set<(isLeader: boolean) => void>();
  #leads = false;
  #isStopped = false;

  constructor(options: SingleServerOptions, { logger }: { readonly logger: Logger }) {
    this.#options = options;
    this.#logger = logger;
  }

  get isLeader(): boolean {
    return this.#leads;
  }

  get term(): number {
    return this.#leads ? 1 : 0;
  }

  leader(): Leader | undefined {
    return this.#leads ? { id: this.#options.serverId, rpcAddress: this.#options.rpcAddress() } : undefined;
  }

  peers(): readonly string[] {
    return [this.#options.rpcAddress()];
  }

  onDidChange(listener: (isLeader: boolean) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async start(): Promise<void> {
    const { bootstrapExpect } = this.#options;
    if (bootstrapExpect > 1) {
      this.#logger.warn('no leader: this server cannot share its state with the other servers that it expects', {
        bootstrap_expect: bootstrapExpect,
        fix: 'set server.bootstrap_expect to 1, or keep the state in etcd',
      });
      return;
    }
    this.#isStopped = false;
    const held = this.#options.heldBack?.();
    if (held === undefined) this.#lead();
    else void held.then(() => this.#lead());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    if (this.#leads) this.#set(false);
  }

  #lead(): void {
    if (this.#isStopped) return;
    this.#set(true);
    this.#logger.info('cluster leadership acquired');
  }

  #set(leads: boolean): void {
    this.#leads = leads;
    for (const listener of this.#listeners) listener(leads);
  }
}
