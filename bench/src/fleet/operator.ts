import type { BuiltAgent } from '@steppe/test/kit';
import { call, type CallOptions, type Outcome } from '../http-call.js';
import { jobOf, SMALL_JOB } from '../job-registrar.js';
import { pause } from '../server-regions.js';
import { PATIENCE_MS } from './flood.js';

/** A region is normal when a write, a registration and its evaluation together take no longer. */
export const PROMPT_MS = 3_000;
export const MAX_RECOVERY_MS = 60_000;
export const LIST_EVERY_S = 5;
const POLL_MS = 100;
const AGENT_ROUTES = ['members', 'self', 'schedulers'];

export type Probe = 'writes' | 'lists' | 'health' | 'agent' | 'profile' | 'monitor';
export type Probes = Readonly<Record<Probe, readonly Outcome[]>>;

/** Uses the management token, and a new connection for each request. */
export class Operator {
  readonly #servers: readonly BuiltAgent[];
  readonly #leader: BuiltAgent;
  #writes = 0;

  constructor(servers: readonly BuiltAgent[], leader: BuiltAgent) {
    this.#servers = servers;
    this.#leader = leader;
  }

  /** Probes each second, without waiting for earlier probes. */
  async probe(seconds: number, signal: AbortSignal): Promise<Probes> {
    const asked: Record<Probe, Promise<Outcome>[]> = {
      writes: [],
      lists: [],
      health: [],
      agent: [],
      profile: [],
      monitor: [],
    };
    const begunMs = performance.now();
    for (let second = 0; second < seconds; second += 1) {
      await pause(begunMs + (second + 0.5) * 1_000 - performance.now());
      if (signal.aborted) break;
      asked.writes.push(this.#writeNamespace(PATIENCE_MS));
      asked.health.push(this.#ask('/v1/agent/health'));
      asked.agent.push(this.#ask(`/v1/agent/${AGENT_ROUTES[second % AGENT_ROUTES.length]}`));
      // The filter keeps the list from being served from a cache.
      if (second % LIST_EVERY_S === LIST_EVERY_S - 1)
        asked.lists.push(this.#ask(`/v1/allocations?resources=true&filter=ID!=%22${second}%22`, { reading: 'drop' }));
      if (second === Math.floor(seconds / 3))
        asked.profile.push(this.#ask('/v1/agent/pprof/profile?seconds=1', { reading: 'drop' }));
      if (second === Math.floor(seconds / 2)) asked.monitor.push(this.#ask('/v1/agent/monitor', { reading: 'peek' }));
    }
    const settled = Object.entries(asked).map(async ([probe, calls]) => [probe, await Promise.all(calls)] as const);
    return Object.fromEntries(await Promise.all(settled)) as Record<Probe, Outcome[]>;
  }

  /** @returns the time until the end of the first prompt attempt, or infinity */
  async awaitNormal(signal: AbortSignal): Promise<number> {
    const begunMs = performance.now();
    const waitedMs = (): number => performance.now() - begunMs;
    while (waitedMs() < MAX_RECOVERY_MS && !signal.aborted) {
      const next = pause(1_000);
      if ((await this.#isPrompt()) && waitedMs() < MAX_RECOVERY_MS) return waitedMs();
      await next;
    }
    return Number.POSITIVE_INFINITY;
  }

  async #isPrompt(): Promise<boolean> {
    const endMs = performance.now() + PROMPT_MS;
    const leftMs = (): number => Math.max(1, endMs - performance.now());
    if ((await this.#writeNamespace(leftMs())).status !== 200) return false;
    // The job has the type and priority of the load, so it waits behind what that has left in the queue.
    const body = { Job: jobOf(`fresh-${this.#writes}`, SMALL_JOB) };
    const registered = await this.#ask('/v1/jobs', { body, withinMs: leftMs() });
    if (registered.status !== 200) return false;
    const { EvalID } = JSON.parse(registered.text) as { readonly EvalID: string };
    for (; performance.now() < endMs; await pause(POLL_MS)) {
      const { status, text } = await this.#ask(`/v1/evaluation/${EvalID}`, { withinMs: leftMs() });
      if (status === 200 && (JSON.parse(text) as { readonly Status: string }).Status === 'complete') return true;
    }
    return false;
  }

  /** Writes through each server in turn. */
  #writeNamespace(withinMs: number): Promise<Outcome> {
    this.#writes += 1;
    const body = { Name: 'operator', Description: `${this.#writes}` };
    return this.#ask('/v1/namespace/operator', { body, withinMs }, this.#servers[this.#writes % this.#servers.length]);
  }

  #ask(path: string, options: CallOptions = {}, { url, token }: BuiltAgent = this.#leader): Promise<Outcome> {
    return call(url + path, { token, agent: false, withinMs: PATIENCE_MS, ...options });
  }
}
