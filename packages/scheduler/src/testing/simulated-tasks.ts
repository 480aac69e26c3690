import type { Allocation, Job } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import { isReplaceable } from '../reconcile/reschedule.js';
import type { SimulatedRegion } from './simulated-region.js';

/** What the tasks of a job version do. */
export const BEHAVIOURS = ['good', 'good', 'good', 'broken', 'slow', 'shaky'] as const;
export type Behaviour = (typeof BEHAVIOURS)[number];

const MIN_HEALTHY_MS = 2_000;
const HEALTHY_DEADLINE_MS = 10_000;

/** Runs the tasks of a simulated region: some versions fail, and others do not become healthy in time. */
export class SimulatedTasks {
  readonly #region: SimulatedRegion;
  /** Probability that a flaky task fails in one check. */
  shakiness = 0.1;
  /** When the health check of an allocation started, by allocation and deployment id. */
  readonly #since = new Map<string, number>();

  constructor(region: SimulatedRegion) {
    this.#region = region;
  }

  /** Reports what has happened on all nodes that can be reached. */
  async look(): Promise<void> {
    const { region } = this.#region;
    for (const allocation of region.allocations()) {
      if (isClientTerminal(allocation) || region.state().node(allocation.nodeId)?.status !== 'ready') continue;
      const after = this.#next(allocation);
      if (after === undefined) continue;
      region.report(after);
      if (after.clientStatus === 'failed' && after.desiredStatus === 'run') await this.#evaluate(after);
    }
  }

  /** @returns the allocation with changes that its node reports; `undefined` if there are none */
  #next(allocation: Allocation): Allocation | undefined {
    const { clientStatus, deploymentId, deploymentStatus, desiredStatus, id } = allocation;
    const nowMs = this.#region.clock.now();
    const isJudged = deploymentId === '' || deploymentStatus?.healthy !== undefined;
    const ended = (status: string): Allocation => {
      const after = { ...allocation, clientStatus: status, modifyTimeMs: nowMs };
      return isJudged ? after : withHealth(after, false, nowMs);
    };
    if (desiredStatus !== 'run') return ended('complete');
    const behaviour = this.#behaviour(allocation);
    if (behaviour === 'broken' || (behaviour === 'shaky' && this.#region.chance(this.shakiness)))
      return ended('failed');
    const key = `${id} ${deploymentId}`;
    const sinceMs = this.#since.get(key) ?? nowMs;
    this.#since.set(key, sinceMs);
    if (clientStatus === 'pending') return { ...allocation, clientStatus: 'running', modifyTimeMs: nowMs };
    const judgedMs = behaviour === 'slow' ? HEALTHY_DEADLINE_MS : MIN_HEALTHY_MS;
    if (isJudged || nowMs - sinceMs < judgedMs) return undefined;
    return withHealth(allocation, behaviour !== 'slow', nowMs);
  }

  #behaviour({ namespace, jobId, jobModifyIndex, taskGroup }: Allocation): Behaviour {
    const job = this.#region.region.state().jobVersion(namespace, jobId, jobModifyIndex);
    return (groupOf(job, taskGroup)?.tasks[0]?.config['command'] ?? 'good') as Behaviour;
  }

  async #evaluate(failed: Allocation): Promise<void> {
    const job = this.#region.region.state().job(failed.namespace, failed.jobId);
    const policy = groupOf(job, failed.taskGroup)?.reschedulePolicy;
    if (job !== undefined && isReplaceable(failed, policy)) {
      await this.#region.evaluate(job, { triggeredBy: 'alloc-failure' });
    }
  }
}

const groupOf = (job: Job | undefined, name: string) => job?.taskGroups.find((group) => group.name === name);

const withHealth = (allocation: Allocation, healthy: boolean, timestampMs: number): Allocation => ({
  ...allocation,
  deploymentStatus: { canary: allocation.deploymentStatus?.canary ?? false, modifyIndex: 0, healthy, timestampMs },
});
