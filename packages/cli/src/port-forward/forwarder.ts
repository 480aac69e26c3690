import { ConnectionFailed, UnexpectedResponse, type ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { FairSemaphore, onAbort, retry, withDeadline, type AbortScope } from '@steppe/runtime/internal';
import { errorMessage, goQuote } from '@steppe/values';
import { LRUCache } from '@steppe/values/internal';
import type { Socket } from 'node:net';
import type { CliIo } from '../shared/cli-io.js';
import type { PortMapping } from './port-mappings.js';
import type { Target } from './targets.js';
import { openTunnel, PORT_PATH, splice, type Tunnel } from './tunnel.js';

interface ForwarderDeps {
  readonly client: ApiClient;
  readonly target: Target;
  readonly io: CliIo;
  /** Ends the command. */
  readonly scope: AbortScope;
}

/** How long a connection waits for a replacement, for an agent that restarts, or for its turn. */
const WAIT_MS = 60_000;
const CHECK_TIMEOUT_MS = 10_000;
const BACKOFF = { baseMs: 100, maxMs: 2_000 };
/** Connections of one port that are being opened; the others queue behind them. */
const MAX_OPENING = 8;
const REPEAT_NOTICE_MS = 10_000;
/** A WebSocket is refused with a text, not with a status. */
const DENIED = /Permission denied|ACL token/;

/** Carries local connections to the target, each in a tunnel of its own. */
export class Forwarder {
  readonly #deps: ForwarderDeps;
  readonly #clock = new SystemClock();
  readonly #opening = new FairSemaphore([Infinity, MAX_OPENING]);
  /** The allocation that took the last connection, by group. */
  readonly #previous = new Map<string, string>();
  readonly #recentNotices = new LRUCache<string, true>({ max: 100, ttl: REPEAT_NOTICE_MS });

  constructor(deps: ForwarderDeps) {
    this.#deps = deps;
  }

  /** Sends the request without an upgrade, which is authorized but connects nothing. @throws unless a later one may work */
  async check({ group, label }: PortMapping): Promise<void> {
    const { client, target, scope } = this.#deps;
    const [id] = target.candidates(group);
    if (id === undefined) return this.#notify(`No allocation of group ${goQuote(group)} is running yet`);
    try {
      await withDeadline({ clock: this.#clock, timeoutMs: CHECK_TIMEOUT_MS, signals: [scope.signal] }, (signal) =>
        client.download(PORT_PATH, { id, label, namespace: target.namespace }, { signal }),
      );
    } catch (error) {
      const { status, code } = error instanceof UnexpectedResponse ? error : { status: 0, code: '' };
      if (code === 'WEB_SOCKET_MISSING') return;
      if (status === 404 && !/^(?:NODE|ALLOC)_/.test(code)) {
        throw new Error(`The agent or the node does not support port forwarding: ${errorMessage(error)}`, {
          cause: error,
        });
      }
      if (status === 403 || !target.hasReplacements) throw error;
    }
  }

  /** Never rejects. */
  async forward(local: Socket, mapping: PortMapping): Promise<void> {
    const { scope } = this.#deps;
    // After a plain close, the local program would take a truncated reply for complete.
    const reset = (): void => void (local.writable ? local.resetAndDestroy() : local.destroy());
    const gone = new AbortController();
    local.on('error', () => gone.abort());
    const release = onAbort(scope.signal, reset);
    try {
      const deadline = { clock: this.#clock, timeoutMs: WAIT_MS, signals: [scope.signal, gone.signal] };
      const tunnel = await withDeadline(deadline, (signal) => this.#openPatiently(mapping, signal));
      await splice(local, tunnel).finally(onAbort(scope.signal, () => tunnel.close()));
    } catch (error) {
      reset();
      if (DENIED.test(errorMessage(error))) scope.abort(error);
      else if (!gone.signal.aborted) this.#notify(`A connection has failed: ${errorMessage(error)}`);
    } finally {
      release();
    }
  }

  #openPatiently(mapping: PortMapping, signal: AbortSignal): Promise<Tunnel> {
    const isRetryable = (error: unknown): boolean =>
      error instanceof ConnectionFailed || (this.#deps.target.hasReplacements && !DENIED.test(errorMessage(error)));
    const onRetry = (error: unknown): void => {
      const text = errorMessage(error);
      const reason = text.endsWith(': 429') ? 'this address has reached http_max_conns_per_client of the agent' : text;
      this.#notify(`Connections are waiting: ${reason}`);
    };
    const attempts = (): Promise<Tunnel> =>
      retry({ clock: this.#clock, backoff: BACKOFF, signal, isRetryable, onRetry }, () => this.#open(mapping, signal));
    return this.#opening.run([`${mapping.group} ${mapping.label}`], attempts, signal);
  }

  async #open({ group, label }: PortMapping, signal: AbortSignal): Promise<Tunnel> {
    const { client, target, io } = this.#deps;
    let failure: unknown;
    for (const id of target.candidates(group, this.#previous.get(group))) {
      try {
        const tunnel = await openTunnel(client, { id, label, namespace: target.namespace }, signal);
        if (target.hasReplacements && this.#previous.get(group) !== id) {
          io.writeError(`==> Connections to group ${goQuote(group)} go to allocation ${id.slice(0, 8)}\n`);
        }
        this.#previous.set(group, id);
        return tunnel;
      } catch (error) {
        if (error instanceof ConnectionFailed || DENIED.test(errorMessage(error))) throw error;
        failure ??= error;
      }
    }
    throw failure ?? new Error(`no allocation of group ${goQuote(group)} is running`);
  }

  #notify(text: string): void {
    if (this.#deps.scope.signal.aborted || this.#recentNotices.has(text)) return;
    this.#recentNotices.set(text, true);
    this.#deps.io.writeError(`==> ${text}\n`);
  }
}
