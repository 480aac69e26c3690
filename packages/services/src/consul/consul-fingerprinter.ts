import type { Fingerprint, Fingerprinter } from '@steppe/client';
import type { ConsulClient } from './consul-client.js';
import type { ConsulSync } from './consul-sync.js';

interface ConsulFingerprinterDeps {
  readonly client: Pick<ConsulClient, 'read'>;
  readonly sync: Pick<ConsulSync, 'found'>;
}

interface AgentSelf {
  readonly Config?: { readonly Datacenter?: string; readonly NodeName?: string; readonly Version?: string };
}

/** The servers must know that the node has Consul, even if it is not reachable yet. */
const CONFIGURED = { 'consul.configured': 'true' };

/** `consul.version` and other attributes of the node's Consul agent, for the constraints of jobs. */
export class ConsulFingerprinter implements Fingerprinter {
  readonly name = 'consul';
  readonly #deps: ConsulFingerprinterDeps;
  #isKnown = false;

  constructor(deps: ConsulFingerprinterDeps) {
    this.#deps = deps;
  }

  async fingerprint(): Promise<Fingerprint> {
    let self: AgentSelf;
    try {
      self = (await this.#deps.client.read('/v1/agent/self')) as AgentSelf;
    } catch {
      return { attributes: CONFIGURED };
    }
    this.#isKnown = true;
    const { Datacenter = '', NodeName = '', Version = '' } = self.Config ?? {};
    return {
      attributes: {
        ...CONFIGURED,
        'consul.version': Version,
        'consul.datacenter': Datacenter,
        'unique.consul.name': NodeName,
      },
    };
  }

  /** Consul may start after this agent. */
  async follow(found: (fingerprint: Fingerprint) => void, { signal }: { readonly signal: AbortSignal }): Promise<void> {
    const end = new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    await Promise.race([this.#deps.sync.found, end]);
    if (this.#isKnown || signal.aborted) return;
    const later = await this.fingerprint();
    if (!signal.aborted) found(later);
  }
}
