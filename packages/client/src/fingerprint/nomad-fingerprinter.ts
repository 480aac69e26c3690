import { OUTER_ADDRESS_ATTRIBUTE } from '@steppe/domain/internal';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';

export interface NomadFingerprinterOptions {
  readonly version: string;
  /** Default `''`: not reported. */
  readonly revision?: string;
  /** Whether task services can be registered with the cluster itself; default true. */
  readonly serviceDiscovery?: boolean;
  /** Advertised `host:port` of this agent's HTTP API; default `''`: not reported. */
  readonly httpAddress?: string;
  /** IP address at which hosts outside the node's network reach it; default `''`: not reported. */
  readonly outerAddress?: string;
}

/** `nomad.version`, `nomad.revision` and `unique.advertise.address`, as set by the application, and `nomad.service_discovery`. */
export class NomadFingerprinter implements Fingerprinter {
  readonly name = 'nomad';
  readonly #options: NomadFingerprinterOptions;

  constructor(options: NomadFingerprinterOptions) {
    this.#options = options;
  }

  async fingerprint(): Promise<Fingerprint> {
    const { version, revision = '', serviceDiscovery = true, httpAddress = '', outerAddress = '' } = this.#options;
    return {
      attributes: {
        'nomad.version': version,
        ...(revision !== '' && { 'nomad.revision': revision }),
        ...(httpAddress !== '' && { 'unique.advertise.address': httpAddress }),
        ...(outerAddress !== '' && { [OUTER_ADDRESS_ATTRIBUTE]: outerAddress }),
        // Tells the scheduler that this release acts on `csi_plugin`.
        // Servers of 0.6.0 place CSI plugins only on nodes that have it.
        'nomad.csi_plugins': 'true',
        ...(serviceDiscovery && { 'nomad.service_discovery': 'true' }),
      },
    };
  }
}
