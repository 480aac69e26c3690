import type { ClientRuntime } from '@steppe/client';
import { HEALTHY, type HealthCheck, type HealthResult } from '../health/health-check.js';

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
    const message = this.#client.region.mismatch;
    return message === undefined ? HEALTHY : { ok: false, message };
  }
}

/** A client is healthy while it has resources to offer. Other fingerprints that fail are a warning. */
export class FingerprintCheck implements HealthCheck {
  readonly name = 'fingerprints';
  readonly role = 'client';
  readonly #client: Pick<ClientRuntime, 'fingerprintProblem'>;

  constructor(client: Pick<ClientRuntime, 'fingerprintProblem'>) {
    this.#client = client;
  }

  check(): HealthResult {
    const problem = this.#client.fingerprintProblem();
    return problem === undefined ? HEALTHY : { ok: !problem.blocksPlacements, message: problem.message };
  }
}

/** A client is healthy once it has registered. It stays so if it loses its servers, because its tasks keep running. */
export class RegistrationCheck implements HealthCheck {
  readonly name = 'registration';
  readonly role = 'client';
  readonly #devMode: boolean;
  readonly #client: Pick<ClientRuntime, 'pendingRegistration' | 'isRefused'>;

  constructor(
    { devMode }: { readonly devMode: boolean },
    client: Pick<ClientRuntime, 'pendingRegistration' | 'isRefused'>,
  ) {
    this.#devMode = devMode;
    this.#client = client;
  }

  check(): HealthResult {
    const pending = this.#client.pendingRegistration();
    if (pending === undefined && this.#client.isRefused()) {
      return { ok: false, message: 'the servers no longer admit this node, which needs a new introduction' };
    }
    // A development agent registers with itself, within moments of its start.
    if (pending === undefined || (this.#devMode && pending.failure === undefined)) return HEALTHY;
    return { ok: false, message: `the node is not registered: ${pending.failure ?? 'no server has answered yet'}` };
  }
}

/** Missed heartbeats are only a warning, because the client's tasks keep running. */
export class HeartbeatCheck implements HealthCheck {
  readonly name = 'heartbeat';
  readonly role = 'client';
  readonly #client: Pick<ClientRuntime, 'heartbeatProblem'>;

  constructor(client: Pick<ClientRuntime, 'heartbeatProblem'>) {
    this.#client = client;
  }

  check(): HealthResult {
    const problem = this.#client.heartbeatProblem();
    if (problem === undefined) return HEALTHY;
    return {
      ok: true,
      message: `the heartbeat is overdue, because no server accepts it: ${problem}`,
      code: 'HEARTBEAT_OVERDUE',
    };
  }
}
