import type { Allocation, Deployment, Job } from '@steppe/domain';
import { allocationCause, hasTimedOut, isActiveDeployment, isServerTerminal } from '@steppe/domain/internal';
import { DESCRIPTIONS, hasOutrunDrain } from '@steppe/scheduler/internal';
import { conditionOf, type Condition } from './allocation-condition.js';
import { explain } from './health.js';

/** An allocation that shows what is wrong with its group. */
export interface Example {
  readonly allocation: Allocation;
  readonly condition: Condition;
}

const UNHEARD: Condition = {
  state: 'shaky',
  ...explain('unheard', 'The leader has not heard from the node of an allocation, which may not be running'),
};

/** The allocations of a group, reduced to what its health depends on. The order in which they are added does not matter. */
export class GroupTally {
  /** Allocations that should run, by their condition. */
  readonly counts: Record<Condition['state'], number> = { up: 0, shaky: 0, starting: 0, waiting: 0, down: 0 };
  readonly examples: Partial<Record<Condition['state'], Example>> = {};
  /** Of those, the ones whose client status is `running`, and the ones of an earlier version. */
  running = 0;
  outdated = 0;
  /** The newest allocation that has failed or was lost, also if it has been replaced. */
  lastFailed: Allocation | undefined;
  /** By the ID of a failed deployment: its newest allocation that shows why. */
  readonly culprits = new Map<string, Allocation>();
  /** An allocation on a disconnected node. */
  unknown: Allocation | undefined;
  /** One that a drain lets run on until its successor is healthy. */
  outgoing: Allocation | undefined;
  /** The newest one that should run, but has not become healthy in time. */
  late: Allocation | undefined;
  /** When time alone changes a condition. */
  untilMs = Infinity;
  readonly #job: Job;
  readonly #nowMs: number;
  readonly #failedDeploymentIds: ReadonlySet<string>;
  readonly #activeDeploymentId: string | undefined;
  /** The allocations of the current version of a system job, each of which is in a slot: a node and a name. */
  readonly #inSlots: Allocation[] = [];
  readonly #failed: Allocation[] = [];
  readonly #finishedSlots = new Set<string>();
  #openFailures: readonly Allocation[] | undefined;

  /** @param deployments - the newest first */
  constructor(job: Job, deployments: readonly Deployment[], nowMs: number) {
    const [deployment] = deployments;
    this.#job = job;
    this.#nowMs = nowMs;
    this.#activeDeploymentId = deployment && isActiveDeployment(deployment) ? deployment.id : undefined;
    const failed = deployments.filter(({ status, jobVersion }) => status === 'failed' && jobVersion >= job.version - 1);
    this.#failedDeploymentIds = new Set(failed.map(({ id }) => id));
  }

  get live(): number {
    return Object.values(this.counts).reduce((sum, count) => sum + count);
  }

  /** Batch work that has succeeded. It counts once if both a reconnected allocation and its replacement have done it. */
  get complete(): number {
    return this.#finishedSlots.size;
  }

  /** Failed, interrupted or timed-out allocations of the current version that nothing has replaced. */
  get openFailures(): readonly Allocation[] {
    this.#openFailures ??= newestInSlots(this.#failed, this.#inSlots);
    return this.#openFailures;
  }

  /** @param isUnheard - whether the leader has not heard from its node */
  add(allocation: Allocation, isUnheard = false): void {
    if (this.#failedDeploymentIds.has(allocation.deploymentId)) this.#addSuspect(allocation);
    const { clientStatus, nextAllocation, jobModifyIndex } = allocation;
    const { type } = this.#job;
    const isCurrent = jobModifyIndex === this.#job.jobModifyIndex;
    this.#openFailures = undefined;
    if (isCurrent && isOnEveryNode(this.#job)) this.#inSlots.push(allocation);
    if (isCurrent && isInterrupted(allocation)) this.#failed.push(allocation);
    else if (clientStatus === 'failed' || clientStatus === 'lost') {
      this.lastFailed = newer(allocation, this.lastFailed);
      // A system job has no slot on a node that is down or drained, and a lost canary is not linked to the next one.
      const isSlotless =
        isOnEveryNode(this.#job) || (clientStatus === 'lost' && allocation.deploymentStatus?.canary === true);
      const isWanted = !isSlotless || (clientStatus === 'failed' && !isServerTerminal(allocation));
      if (isCurrent && isWanted && nextAllocation === '') this.#failed.push(allocation);
    } else if (clientStatus === 'complete') {
      if (
        (type === 'batch' || type === 'sysbatch') &&
        isCurrent &&
        (!isServerTerminal(allocation) || hasOutrunDrain(allocation))
      )
        this.#addEnded(allocation);
    } else if (!isServerTerminal(allocation)) {
      if (clientStatus === 'unknown') this.unknown = newer(allocation, this.unknown);
      else this.#addLive(allocation, isCurrent, isUnheard);
    }
  }

  #addSuspect(allocation: Allocation): void {
    const { deploymentId, deploymentStatus, modifyTimeMs } = allocation;
    if (deploymentStatus?.healthy === true || allocationCause(allocation, modifyTimeMs) === undefined) return;
    this.culprits.set(deploymentId, newer(allocation, this.culprits.get(deploymentId)));
  }

  #addEnded(allocation: Allocation): void {
    const slot = isOnEveryNode(this.#job) ? slotOf(allocation) : allocation.name;
    if (!hasTimedOut(allocation)) this.#finishedSlots.add(slot);
    else if (allocation.nextAllocation === '') this.#failed.push(allocation);
  }

  #addLive(allocation: Allocation, isCurrent: boolean, isUnheard: boolean): void {
    const isJudged =
      allocation.deploymentId === this.#activeDeploymentId && allocation.deploymentStatus?.healthy === undefined;
    const reported = conditionOf(allocation, this.#nowMs, isJudged);
    const condition = isUnheard && ['up', 'starting'].includes(reported.state) ? UNHEARD : reported;
    this.counts[condition.state] += 1;
    if (allocation.clientStatus === 'running') this.running += 1;
    if (!isCurrent) this.outdated += 1;
    if (allocation.awaitsSuccessor === true) this.outgoing = newer(allocation, this.outgoing);
    if (allocation.deploymentStatus?.healthy === false) this.late = newer(allocation, this.late);
    this.untilMs = Math.min(this.untilMs, condition.untilMs ?? Infinity);
    if (condition.reason !== '' && newer(allocation, this.examples[condition.state]?.allocation) === allocation) {
      this.examples[condition.state] = { allocation, condition };
    }
  }
}

export const isOnEveryNode = ({ type }: Job): boolean => type === 'system' || type === 'sysbatch';

/**
 * Whether batch work was cut short, and is not placed elsewhere. A drain gives up only on work without a live successor,
 * although an original that was kept after a reconnect still names its stopped one.
 */
export const isInterrupted = (allocation: Allocation): boolean =>
  !hasOutrunDrain(allocation) &&
  (allocation.jobType === 'sysbatch'
    ? isServerTerminal(allocation) && allocation.nextAllocation === ''
    : allocation.jobType === 'batch' && allocation.desiredDescription === DESCRIPTIONS.tainted);

const slotOf = ({ nodeId, name }: Allocation): string => `${nodeId} ${name}`;

/** The candidates that no newer allocation follows in their slot. Only their nodes are examined, which are usually few. */
function newestInSlots(candidates: readonly Allocation[], all: readonly Allocation[]): readonly Allocation[] {
  if (candidates.length === 0) return [];
  const nodeIds = new Set(candidates.map(({ nodeId }) => nodeId));
  const newest = new Map<string, Allocation>();
  for (const each of all) if (nodeIds.has(each.nodeId)) newest.set(slotOf(each), newer(each, newest.get(slotOf(each))));
  return candidates.filter((each) => (newest.get(slotOf(each)) ?? each) === each);
}

/** The row that was created later. The ID breaks ties. */
export const newer = <Row extends Pick<Allocation, 'id' | 'createIndex'>>(a: Row, b: Row | undefined): Row =>
  b === undefined || a.createIndex > b.createIndex || (a.createIndex === b.createIndex && a.id < b.id) ? a : b;
