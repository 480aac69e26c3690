import { ConsulClient } from '#consul-client';
import type { ConsulSettings } from '@steppe/config/internal';
import type { OfferedService } from '../registration/offered-service.js';
import { ConsulFingerprinter } from './consul-fingerprinter.js';
import { ConsulRegistry } from './consul-registry.js';
import { ConsulSync, type ConsulSyncDeps } from './consul-sync.js';

/** The integration with this node's Consul agent. */
export class ConsulConnection {
  readonly client: ConsulClient;
  readonly registry: ConsulRegistry;
  readonly fingerprinter: ConsulFingerprinter;
  readonly #sync: ConsulSync;

  constructor(
    settings: ConsulSettings,
    deps: Omit<ConsulSyncDeps, 'client'> & { readonly holds: (service: OfferedService) => boolean },
  ) {
    this.client = new ConsulClient(settings, deps);
    this.#sync = new ConsulSync({ ...deps, client: this.client });
    this.registry = new ConsulRegistry({ ...deps, client: this.client, sync: this.#sync });
    this.fingerprinter = new ConsulFingerprinter({ ...deps, client: this.client, sync: this.#sync });
  }

  async start(): Promise<void> {
    this.#sync.start();
  }

  stop(): Promise<void> {
    return this.client.closeAfter(this.#sync.stop());
  }
}
