import { readConsul, type ConsulClient } from '#consul-client';
import type { Fingerprint, Fingerprinter } from '@steppe/client';
import type { Clock } from '@steppe/runtime';
import { abortable, Duty, raceDeadline } from '@steppe/runtime/internal';
import { isDeepStrictEqual } from 'node:util';
import { CONSUL_AGENT, consulAttributes } from './consul-attributes.js';
import type { ConsulSync } from './consul-sync.js';

interface ConsulFingerprinterDeps {
  readonly client: Pick<ConsulClient, 'read'>;
  readonly sync: Pick<ConsulSync, 'found'>;
  readonly clock: Clock;
}

/** The servers must know that the node has Consul, even if it is not reachable yet. */
const CONFIGURED = { 'consul.configured': 'true' };
/** How long the start of the agent waits for Consul. */
const START_WAIT_MS = 1_000;
const REFRESH_MS = 30_000;

/** `consul.version` and other attributes of the node's Consul agent, for the constraints of jobs. */
export class ConsulFingerprinter implements Fingerprinter {
  readonly name = 'consul';
  readonly #deps: ConsulFingerprinterDeps;
  #last: Fingerprint | undefined;

  constructor(deps: ConsulFingerprinterDeps) {
    this.#deps = deps;
  }

  async fingerprint(): Promise<Fingerprint> {
    const deadline = { clock: this.#deps.clock, timeoutMs: START_WAIT_MS };
    const found = await raceDeadline(deadline, () => this.#read()).catch(() => undefined);
    this.#last = found;
    return found ?? { attributes: CONFIGURED };
  }

  /** Consul may start after this agent, be slow, or restart with other settings. */
  async follow(found: (fingerprint: Fingerprint) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    await abortable(this.#deps.sync.found, signal).catch(() => undefined);
    const round = async (): Promise<void> => {
      const next = await abortable(this.#read(), signal).catch(() => undefined);
      if (next !== undefined && !isDeepStrictEqual(next, this.#last)) {
        const removed = Object.keys(this.#last?.attributes ?? {}).filter((name) => !(name in next.attributes));
        found({ ...next, removed });
      }
      this.#last = next ?? this.#last;
    };
    const delayMs = this.#last === undefined ? 0 : REFRESH_MS;
    await new Duty({ task: 'fingerprint Consul', intervalMs: REFRESH_MS, delayMs, round }, this.#deps).runUntil(signal);
  }

  /** @returns `undefined` if Consul does not describe itself; the sync logs why */
  async #read(): Promise<Fingerprint | undefined> {
    const self = await readConsul(this.#deps.client, '/v1/agent/self', CONSUL_AGENT).catch(() => undefined);
    return self && { attributes: { ...CONFIGURED, ...consulAttributes(self) } };
  }
}
