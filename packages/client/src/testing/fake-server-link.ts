import type { HeartbeatReply, NodeRegistration, NodeStatus } from '@steppe/domain';
import { sleep, type Clock } from '@steppe/runtime';
import type { Secret } from '@steppe/values';
import type { ServerCallOptions, ServerLink } from '../servers/server-link.js';

export interface RecordedCall {
  readonly method: 'register' | 'updateStatus' | 'ping';
  readonly server: string;
  /** Time from the clock's `monotonic()`. */
  readonly atMs: number;
}

/** As long as real calls wait. */
const TIMEOUT_MS = 10_000;

/** In-memory servers that record every call, then answer or reject it as configured. */
export class FakeServerLink implements ServerLink {
  readonly calls: RecordedCall[] = [];
  readonly registrations: { readonly registration: NodeRegistration; readonly secret: Secret }[] = [];
  readonly statuses: NodeStatus[] = [];
  /** Reply to the next calls; assign a new one to change it. */
  reply: HeartbeatReply = { heartbeatTtlMs: 12_000, index: 7, servers: [], nodeCount: 1 };
  /** May throw to reject a call; by default all calls are accepted. */
  onCall: (call: RecordedCall) => void | Promise<void> = () => undefined;
  /** Servers that accept connections and never answer, like paused ones. */
  silent: readonly string[] = [];
  readonly #clock: Clock;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  async register(server: string, registration: NodeRegistration, secret: Secret): Promise<HeartbeatReply> {
    await this.#record('register', server);
    this.registrations.push({ registration, secret });
    return this.reply;
  }

  async updateStatus(
    server: string,
    _node: object,
    status: NodeStatus,
    { signal, timeoutMs = TIMEOUT_MS }: ServerCallOptions,
  ): Promise<HeartbeatReply> {
    await this.#record('updateStatus', server);
    if (this.silent.includes(server)) {
      await sleep(this.#clock, timeoutMs, { signal });
      throw new Error(`took longer than ${timeoutMs} ms`);
    }
    this.statuses.push(status);
    return this.reply;
  }

  async ping(address: string): Promise<void> {
    await this.#record('ping', address);
  }

  /** Calls as `method@milliseconds`, for comparing complete histories. */
  timeline(): readonly string[] {
    return this.calls.map(({ method, atMs }) => `${method}@${Math.round(atMs)}`);
  }

  async #record(method: RecordedCall['method'], server: string): Promise<void> {
    const call = { method, server, atMs: this.#clock.monotonic() };
    this.calls.push(call);
    await this.onCall(call);
  }
}
