import { readConsul, type ConsulClient } from '#consul-client';
import type { Fingerprint, Fingerprinter } from '@steppe/client';
import { jsonObject, lenient } from '@steppe/domain/decoding/internal';
import type { Clock } from '@steppe/runtime';
import { abortable, raceDeadline } from '@steppe/runtime/internal';
import * as v from 'valibot';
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

const ATTRIBUTE = v.pipe(
  lenient.text,
  v.transform((text) => text.slice(0, MAX_ATTRIBUTE_LENGTH)),
);
const AGENT = v.object({ Config: jsonObject({ Version: ATTRIBUTE, Datacenter: ATTRIBUTE, NodeName: ATTRIBUTE }) });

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
    const self = await readConsul(this.#deps.client, '/v1/agent/self', AGENT).catch(() => undefined);
    if (self === undefined) return undefined;
    return {
      attributes: {
        ...CONFIGURED,
        'consul.version': self.Config.Version,
        'consul.datacenter': self.Config.Datacenter,
        'unique.consul.name': self.Config.NodeName,
      },
    };
  }
}
