import type { MembershipRules } from '@steppe/etcd-members';
import { autopilotSettings } from '@steppe/region/internal';
import type { Startable } from '@steppe/runtime';
import { JOBS, type StateStore } from '@steppe/state';
import { NODES } from '@steppe/state/internal';

/**
 * Rules for the members of etcd. They are part of the state that the members store, so the storage exists before the rules
 * can be read.
 */
export class StoredMembershipRules {
  readonly #initial: MembershipRules;
  #state: Pick<StateStore, 'snapshot' | 'isLoaded'> | undefined;

  /** @param initial - applies until the state is open, when no member is changed anyway */
  constructor(initial: MembershipRules) {
    this.#initial = initial;
  }

  get current(): MembershipRules {
    if (this.#state === undefined) return this.#initial;
    const { cleanupDeadServers, minQuorum, serverStabilizationTimeMs } = autopilotSettings(this.#state.snapshot());
    return { cleanupDeadServers, minQuorum, stabilizationMs: serverStabilizationTimeMs };
  }

  get holdings(): { readonly nodes: number; readonly jobs: number } | undefined {
    if (this.#state === undefined || !this.#state.isLoaded) return undefined;
    const snapshot = this.#state.snapshot();
    return { nodes: snapshot.count(NODES), jobs: snapshot.count(JOBS) };
  }

  /** Reads the rules from the state while the agent runs. */
  readFrom(state: Pick<StateStore, 'snapshot' | 'isLoaded'>): Startable {
    return {
      name: 'membership-rules',
      phase: 'membership',
      start: async () => void (this.#state = state),
      stop: async () => void (this.#state = undefined),
    };
  }
}
