import { newEvaluation } from '@steppe/domain';
import { isActiveDeployment } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { DecideDeployment, DeploymentStore, DeploymentView } from '../deployments/deployment-store.js';
import type { MemoryRegion } from './memory-region.js';

export interface MemoryDeploymentsDeps {
  readonly region: MemoryRegion;
  readonly clock: Clock;
  readonly random: Random;
}

/** The deployments of a {@link MemoryRegion}. */
export class MemoryDeployments implements DeploymentStore {
  readonly #deps: MemoryDeploymentsDeps;

  constructor(deps: MemoryDeploymentsDeps) {
    this.#deps = deps;
  }

  activeDeployments(): readonly string[] {
    return this.#deps.region
      .deployments()
      .filter(isActiveDeployment)
      .map(({ id }) => id);
  }

  deployment(id: string): DeploymentView | undefined {
    const { region } = this.#deps;
    const deployment = region.deployment(id);
    if (deployment === undefined) return undefined;
    const { namespace, jobId } = deployment;
    const state = region.state();
    return {
      deployment,
      job: state.job(namespace, jobId),
      versions: region.jobVersions(namespace, jobId),
      allocations: state.allocationsOfJob(namespace, jobId).filter(({ deploymentId }) => deploymentId === id),
      evaluations: region.evaluationsOf(deployment),
    };
  }

  async change(ids: readonly string[], decide: DecideDeployment): Promise<void> {
    const { region, clock, random } = this.#deps;
    for (const id of ids) {
      const view = this.deployment(id);
      const change = view && decide(view);
      if (view === undefined || change === undefined) continue;
      if (change.deployment !== undefined) region.writeDeployments([change.deployment]);
      if (change.allocations !== undefined) region.writeAllocations(change.allocations);
      const job = change.revertTo === undefined ? view.job : region.writeJob({ ...change.revertTo, stable: true });
      if (job === undefined) continue;
      const details = { id: random.uuid(), triggeredBy: 'deployment-watcher', deploymentId: id } as const;
      await region.writeEvaluations([newEvaluation(job, { ...details, nowMs: clock.now() })]);
    }
  }
}
