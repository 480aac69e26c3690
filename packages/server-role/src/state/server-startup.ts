import type { RequestAdmission } from '@steppe/http/internal';
import { RPC_HOLD_MS } from '@steppe/region/internal';
import type { RpcServerOptions } from '@steppe/rpc';
import type { Clock, Logger, Phase, Startable, Timer } from '@steppe/runtime';
import type { StateEngine, StateStore } from '@steppe/state';
import { isSteppeError, SteppeError } from '@steppe/values';
import type { IdentityHold } from '../identity/identity-hold.js';

export interface ServerStartupDeps {
  readonly state: Pick<StateStore, 'isLoaded' | 'onDidCommit'>;
  readonly engine: Pick<StateEngine, 'trouble'>;
  readonly hold?: Pick<IdentityHold, 'reason'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Short, because the caller has other servers to try. Without any wait, thousands of nodes would retry in a loop. */
const CALL_HOLD_MS = 1_000;
const FIRST_LOG_MS = 2_000;
const REPEAT_LOG_MS = 60_000;
/** Routes with which operators find out why a server does not start. They do not read the region's tables. */
const DIAGNOSTIC_PATH = /^\/v1\/(agent\/|status\/|regions\b|operator\/raft\/|jobs\/parse\b)/;
/** Errors that only mean that the state is missing. */
const MISLEADING = ['PERMISSION_DENIED', 'NODE_UNKNOWN', 'NO_LEADER'];

/**
 * Keeps a server from answering before it has loaded the state, in which every job, node and token would seem to be
 * missing. Requests wait briefly for the state, and then fail without any effect.
 */
export class ServerStartup implements Startable, RequestAdmission {
  readonly name = 'server-startup';
  readonly phase: Phase = 'storage';
  readonly #deps: ServerStartupDeps;
  /** Each one ends the wait of a request. */
  readonly #waiting = new Set<() => void>();
  #logTimer: Timer | undefined;
  #unlisten: (() => void) | undefined;

  constructor(deps: ServerStartupDeps) {
    this.#deps = deps;
  }

  get isStarting(): boolean {
    return !this.#deps.state.isLoaded || this.heldBack !== undefined;
  }

  /** Set on a copy of another server, whose state is as wrong as none. */
  get heldBack(): string | undefined {
    return this.#deps.hold?.reason;
  }

  /** Says that the server is starting, and what it waits for. */
  get message(): string {
    if (this.heldBack !== undefined) return this.heldBack;
    return `the server is starting: ${this.#deps.engine.trouble?.message ?? 'it has not loaded the state yet'}`;
  }

  async start(): Promise<void> {
    if (!this.isStarting) return;
    this.#unlisten = this.#deps.state.onDidCommit(() => this.#end());
    this.#logAfter(FIRST_LOG_MS);
  }

  async stop(): Promise<void> {
    this.#end();
  }

  admit({ path, answeredBy }: Parameters<RequestAdmission['admit']>[0]): Promise<void> | undefined {
    if (!this.isStarting) return undefined;
    const isAboutAgent = answeredBy === undefined || answeredBy.kind === 'this-agent' || answeredBy.kind === 'agent';
    return isAboutAgent || DIAGNOSTIC_PATH.test(path) ? undefined : this.requireState(RPC_HOLD_MS);
  }

  explain(error: unknown): unknown {
    return this.isStarting && MISLEADING.some((code) => isSteppeError(error, code)) ? this.#error() : error;
  }

  /** Like {@link admit}, for RPCs. */
  readonly admitCall: NonNullable<RpcServerOptions['admit']> = ({ method, request, peer }) => {
    if (!this.isStarting) return undefined;
    const isForwarded = method === 'Agent.Api';
    // The HTTP pipeline admits forwarded requests itself, but a client agent needs a failed call to try another server.
    const passes =
      peer.role === 'server'
        ? isForwarded || method.startsWith('Status.')
        : isForwarded && DIAGNOSTIC_PATH.test(`${(request as { readonly url?: string } | null)?.url}`);
    return passes ? undefined : this.requireState(CALL_HOLD_MS);
  };

  /** Resolves when the state is loaded. @throws NO_LEADER if that takes longer than `timeoutMs` */
  async requireState(timeoutMs: number): Promise<void> {
    if (!this.isStarting) return;
    await new Promise<void>((resolve) => {
      const finish = (): void => {
        timer.cancel();
        this.#waiting.delete(finish);
        resolve();
      };
      const timer = this.#deps.clock.setTimer(timeoutMs, finish);
      this.#waiting.add(finish);
    });
    if (!this.#deps.state.isLoaded || this.heldBack !== undefined) throw this.#error();
  }

  /** Clients of all releases retry on this code and on the first three words, and know that nothing was written. */
  #error(): Error {
    return new SteppeError({ code: 'NO_LEADER' }, `No cluster leader is available here, because ${this.message}`);
  }

  #logAfter(ms: number): void {
    this.#logTimer = this.#deps.clock.setTimer(ms, () => {
      this.#deps.logger.info(this.message);
      this.#logAfter(REPEAT_LOG_MS);
    });
  }

  #end(): void {
    this.#unlisten?.();
    this.#logTimer?.cancel();
    for (const finish of this.#waiting) finish();
  }
}
