import type { ClientRuntime } from '@steppe/client';
import type { HealthCheck, HealthResult } from '../health/health-check.js';
import { HEALTHY } from '../health/health-check.js';

/** A client is healthy while it knows a server. */
export class KnownServersCheck implements HealthCheck {
  readonly name = 'known-servers';
  readonly role = 'client';
  readonly #client: { servers(): readonly string[] };

  constructor(client: { servers(): readonly string[] }) {
    this.#client = client;
  }

  check(): HealthResult {
    return this.#client.servers().length > 0 ? HEALTHY : { ok: false, message: 'no known servers' };
  }
}

/** A client is healthy while the state of its servers belongs to its region. */
export class RegionCheck implements HealthCheck {
  readonly name = 'region-state';
  readonly role = 'client';
  readonly #client: Pick<ClientRuntime, 'region'>;

  constructor(client: Pick<ClientRuntime, 'region'>) {
    this.#client = client;
  }

  check(): HealthResult {
    const message = this.#client.region?.mismatch;
    return message === undefined ? HEALTHY : { ok: false, message };
  }
}
