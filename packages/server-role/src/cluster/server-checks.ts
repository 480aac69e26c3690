import { HEALTHY, type HealthCheck, type HealthCheckOptions, type HealthResult } from '@steppe/agent-core';
import type { EngineFault, Leadership, StateEngine } from '@steppe/state';
import type { ServerStartup } from '../state/server-startup.js';
import type { LeaderContact } from './leader-contact.js';

/** A server is healthy while it has the state and reaches its leader. */
export class LeaderCheck implements HealthCheck {
  readonly name = 'leader';
  readonly role = 'server';
  readonly #leadership: Leadership;
  readonly #engine: Pick<StateEngine, 'trouble'> | undefined;
  readonly #startup: Pick<ServerStartup, 'isStarting' | 'message' | 'heldBack'> | undefined;
  readonly #contact: Pick<LeaderContact, 'check'> | undefined;

  constructor(
    leadership: Leadership,
    engine?: Pick<StateEngine, 'trouble'>,
    startup?: Pick<ServerStartup, 'isStarting' | 'message' | 'heldBack'>,
    contact?: Pick<LeaderContact, 'check'>,
  ) {
    this.#contact = contact;
    this.#startup = startup;
    this.#leadership = leadership;
    this.#engine = engine;
  }

  check({ stale, signal }: HealthCheckOptions): HealthResult | Promise<HealthResult> {
    const heldBack = this.#startup?.heldBack;
    if (heldBack !== undefined) return { ok: false, message: heldBack, code: 'SERVER_COPIED' };
    const isStarting = this.#startup?.isStarting === true;
    const leader = this.#leadership.leader();
    if (!isStarting && leader !== undefined)
      return this.#leadership.isLeader ? HEALTHY : (this.#contact?.check(leader.rpcAddress, { signal }) ?? HEALTHY);
    const trouble = this.#engine?.trouble;
    // The report shows one failed check, and the cause is more useful than its effect.
    if (trouble?.needsOperator === true) return resultOf(trouble, false);
    if (isStarting) return resultOf({ ...trouble, message: this.#startup.message }, false);
    if (stale && trouble?.isWritable === false)
      return resultOf({ ...trouble, message: `no leader: ${trouble.message}` }, false);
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
    return trouble === undefined ? HEALTHY : resultOf(trouble, trouble.isWritable);
  }
}

const resultOf = ({ message, code }: Pick<EngineFault, 'message' | 'code'>, ok: boolean): HealthResult => ({
  ok,
  message,
  ...(code !== undefined && { code }),
});
