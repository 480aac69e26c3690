import type { Fingerprint, Fingerprinter } from '@steppe/client';
import type { Clock } from '@steppe/runtime';
import { abortable, raceDeadline } from '@steppe/runtime/internal';
import { isObject } from '@steppe/values/internal';
import type { ConsulClient } from './consul-client.js';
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
const MAX_ATTRIBUTE_LENGTH = 256;

/** `consul.version` and other attributes of the node's Consul agent, for the constraints of jobs. */
export class ConsulFingerprinter implements Fingerprinter {
  readonly name = 'consul';
  readonly #deps: ConsulFingerprinterDeps;
  #isKnown = false;

  constructor(deps: ConsulFingerprinterDeps) {
    this.#deps = deps;
  }

  async fingerprint(): Promise<Fingerprint> {
    const deadline = { clock: this.#deps.clock, timeoutMs: START_WAIT_MS };
    const found = await raceDeadline(deadline, () => this.#read()).catch(() => undefined);
    this.#isKnown = found !== undefined;
    return found ?? { attributes: CONFIGURED };
  }

  /** Consul may start after this agent, or be slow. */
  async follow(found: (fingerprint: Fingerprint) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    await abortable(this.#deps.sync.found, signal).catch(() => undefined);
    if (this.#isKnown || signal.aborted) return;
    const later = await abortable(this.#read(), signal).catch(() => undefined);
    if (later !== undefined) found(later);
  }

  /** @returns `undefined` if Consul does not describe itself; the sync logs why */
  async #read(): Promise<Fingerprint | undefined> {
    const self = await this.#deps.client.read('/v1/agent/self').catch(() => undefined);
    const config = isObject(self) ? self['Config'] : undefined;
    if (!isObject(config)) return undefined;
    return {
      attributes: {
        ...CONFIGURED,
        'consul.version': attribute(config['Version']),
        'consul.datacenter': attribute(config['Datacenter']),
        'unique.consul.name': attribute(config['NodeName']),
      },
    };
  }
}

const attribute = (value: unknown): string => (typeof value === 'string' ? value.slice(0, MAX_ATTRIBUTE_LENGTH) : '');
