import type { Phase, Startable } from '@steppe/runtime';
import type { DeploymentWatcher } from '@steppe/scheduler';
import type { Commit, Leadership, StateStore } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS } from '@steppe/state/internal';

export interface DeploymentServiceDeps {
  readonly watcher: DeploymentWatcher;
  readonly state: StateStore;
  readonly leadership: Leadership;
}

/** Runs the deployment watcher while this server is the leader, and feeds it state changes. */
export class DeploymentService implements Startable {
  readonly name = 'deployment-watcher';
  readonly phase: Phase = 'work';
  readonly #deps: DeploymentServiceDeps;
  readonly #unlisten: (() => void)[] = [];

  constructor(deps: DeploymentServiceDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { state, leadership } = this.#deps;
    this.#unlisten.push(
      leadership.onDidChange((isLeader) => this.#onLeadershipChange(isLeader)),
      state.onDidCommit((commit) => this.#onCommit(commit)),
    );
    this.#onLeadershipChange(leadership.isLeader);
  }

  async stop(): Promise<void> {
    for (const unlisten of this.#unlisten.splice(0)) unlisten();
    this.#deps.watcher.stop();
  }

  #onLeadershipChange(isLeader: boolean): void {
    if (isLeader) this.#deps.watcher.start();
    else this.#deps.watcher.stop();
  }

  #onCommit(commit: Commit | undefined): void {
    const { watcher, state, leadership } = this.#deps;
    if (!leadership.isLeader) return;
    if (commit === undefined) {
      // The state was reset, so everything in progress is outdated.
      watcher.stop();
      watcher.start();
      return;
    }
    const snapshot = state.snapshot();
    for (const { table, key } of commit.mutations) {
      if (table === DEPLOYMENTS.name) watcher.deploymentChanged(key);
      const allocation = table === ALLOCATIONS.name ? snapshot.get(ALLOCATIONS, key) : undefined;
      // No step of a deployment depends on an allocation whose health is still open.
      if (allocation?.deploymentStatus?.healthy !== undefined) watcher.allocationChanged(allocation.deploymentId);
    }
  }
}
