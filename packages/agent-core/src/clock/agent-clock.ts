import type { HeartbeatReply } from '@steppe/domain';
import type { Clock, Logger, Metrics, MetricSource } from '@steppe/runtime';
import { offsetOfReply, SkewWarning, type ClockOffset } from '@steppe/runtime/internal';
import { AGENT_METRICS } from '../metrics/agent-metrics.js';

interface AgentClockDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** If the wall clock moves this far against the monotonic one, it was set, and the last offset no longer applies. */
const JUMP_MS = 1_000;

/** This agent's clock against the majority of the servers. Servers learn it from the leader, nodes from heartbeats. */
export class AgentClock implements MetricSource {
  readonly name = 'clock';
  readonly #clock: Clock;
  readonly #warning: SkewWarning;
  #last: { readonly offset: ClockOffset; readonly originMs: number } | undefined;

  /** @param owner - this agent in messages, such as `node worker-1` */
  constructor(owner: string, deps: AgentClockDeps) {
    this.#clock = deps.clock;
    this.#warning = new SkewWarning(owner, deps);
  }

  /** `undefined` unless the clock is known to be off. */
  get warning(): string | undefined {
    const { message } = this.#warning;
    return message === undefined || this.#offset() === undefined ? undefined : message;
  }

  /** @param offset - `undefined` if the servers do not agree on the time */
  update(offset: ClockOffset | undefined): void {
    this.#last = offset && { offset, originMs: this.#originMs() };
    if (offset !== undefined) this.#warning.update(offset, 'the majority of the servers');
  }

  /** On the leader: adds the time of the region to the reply to a node. */
  stamp(reply: HeartbeatReply): HeartbeatReply {
    const offset = this.#offset();
    return offset === undefined ? reply : { ...reply, regionTimeMs: Math.round(this.#clock.now() - offset.offsetMs) };
  }

  /** On a node: compares its clock with the time in the reply to a call. */
  async compare(call: () => Promise<HeartbeatReply>): Promise<HeartbeatReply> {
    const sentMs = this.#clock.monotonic();
    const reply = await call();
    const nowMs = this.#clock.now();
    const region = offsetOfReply(reply.regionTimeMs, nowMs - (this.#clock.monotonic() - sentMs), nowMs);
    this.update(region && { ...region, offsetMs: -region.offsetMs });
    return reply;
  }

  collect(metrics: Pick<Metrics, 'setGauge'>): void {
    const offset = this.#offset();
    if (offset !== undefined) metrics.setGauge(AGENT_METRICS.clockOffset, offset.offsetMs / 1_000);
  }

  #offset(): ClockOffset | undefined {
    const last = this.#last;
    return last !== undefined && Math.abs(this.#originMs() - last.originMs) < JUMP_MS ? last.offset : undefined;
  }

  #originMs(): number {
    return this.#clock.now() - this.#clock.monotonic();
  }
}
