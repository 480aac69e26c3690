import { HEALTHY, type HealthCheck, type HealthResult } from '@steppe/agent-core';
import type { Leadership, StateEngine } from '@steppe/state';
import type { ServerStartup } from '../state/server-startup.js';

/** A server is healthy while it has the state and knows a leader. */
export class LeaderCheck implements HealthCheck {
  readonly name = 'leader';
  readonly role = 'server';
  readonly #leadership: Leadership;
  readonly #engine: Pick<StateEngine, 'trouble'> | undefined;
  readonly #startup: Pick<ServerStartup, 'isStarting' | 'message'> | undefined;

  constructor(
    leadership: Leadership,
    engine?: Pick<StateEngine, 'trouble'>,
    startup?: Pick<ServerStartup, 'isStarting' | 'message'>,
  ) {
    this.#startup = startup;
    this.#leadership = leadership;
    this.#engine = engine;
  }

  check({ stale }: { readonly stale: boolean }): HealthResult {
    const isStarting = this.#startup?.isStarting === true;
    if (!isStarting && this.#leadership.leader() !== undefined) return HEALTHY;
    const trouble = this.#engine?.trouble;
    // The report shows one failed check, and the cause is more useful than its effect.
    if (trouble?.needsOperator === true) return { ok: false, message: trouble.message };
    if (isStarting) return { ok: false, message: this.#startup.message };
    if (stale && trouble?.isWritable === false) return { ok: false, message: `no leader: ${trouble.message}` };
    // Differs from Nomad: without `stale`, Nomad waits for a leader first; the text is the one after that wait.
    return { ok: false, message: stale ? 'no leader' : 'No cluster leader' };
  }
}

/** A server is healthy while its storage accepts writes to the region's state. */
export class StorageCheck implements HealthCheck {
  readonly name = 'storage';
  readonly role = 'server';
  readonly #engine: Pick<StateEngine, 'trouble'>;

  constructor(engine: Pick<StateEngine, 'trouble'>) {
    this.#engine = engine;
  }

  check(): HealthResult {
    const { trouble } = this.#engine;
    return trouble === undefined ? HEALTHY : { ok: trouble.isWritable, message: trouble.message };
  }
}
