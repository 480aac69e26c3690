import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import {
  isActiveDeployment,
  isServerTerminal,
  unplaceableReason,
  type AllocMetric,
  type FailedMetric,
  type GroupDeployment,
} from '@steppe/domain/internal';
import type { Random } from '@steppe/runtime';
import { MAX_EXPLAINED_GROUPS } from '../causes/placement-causes.js';
import { shortageCauses, type FullNode } from '../causes/shortages.js';
import { claimsFor } from '../csi/claims.js';
import { isObstacleReason } from '../csi/obstacle-reason.js';
import { OPEN_PRIVATE_PORTS } from '../feasibility/private-ports.js';
import { cancellations, success } from '../deployments/ended-deployments.js';
import type { GroupDeployments } from '../deployments/group-progress.js';
import { Attempt, type AttemptOptions } from '../evaluation/attempt.js';
import { candidateNodes, isReady } from '../placement/candidate-nodes.js';
import { newAllocation } from '../placement/new-allocation.js';
import { append } from '../placement/placement-context.js';
import { mergedMetric } from '../placement/placement-metric.js';
import { SYSTEM_RESCHEDULE, trackerOfReplacement } from '../reconcile/reschedule.js';
import { reconcileSystem, type SystemGroupChanges, type WantedOnNode } from '../reconcile/system-reconcile.js';
import { awaitsHealth } from '../reconcile/update-limit.js';

/** One attempt at a plan for a system or sysbatch job, based on one state. */
export class SystemAttempt {
  readonly books: Attempt;
  /** Why feasible nodes lack capacity, by node id and group. */
  readonly full = new Map<string, Map<string, FailedMetric>>();
  readonly #random: Random;
  /** Why nodes are infeasible, by group. */
  readonly #filtered = new Map<string, AllocMetric>();
  /** The exhausted and the infeasible nodes, by group. */
  readonly #fullNodes = new Map<string, FullNode[]>();
  readonly #filteredNodes = new Map<string, Node[]>();
  /** Groups with an allocation on at least one node. */
  readonly #present = new Set<string>();
  /** Groups whose new version cannot run where their old allocations stay. */
  readonly #unsupported = new Set<string>();
  /** Groups that CSI volumes keep from a node, and whether that is a failure even if they run on others. */
  readonly #withoutVolumes = new Map<string, boolean>();
  /** Progress of groups that join the deployment with their first allocation. */
  readonly #joining = new Map<string, GroupDeployment>();
  /** Desired total of a group's allocations across all nodes. */
  readonly #places = new Map<string, number>();
  /** Whether anything is left to place or update. */
  #isChanging = false;

  /** Reconciles the job's allocations on every node and places the missing ones. */
  constructor(options: AttemptOptions, { random }: { readonly random: Random }) {
    this.books = new Attempt(options);
    this.#random = random;
    const { job } = this.books;
    // The job was stopped and registered again with another type, whose scheduler has its own evaluation.
    const isForOthers = job?.stop === false && job.type !== 'system' && job.type !== 'sysbatch';
    if (!isForOthers) this.#make();
  }

  /**
   * Why allocations could not be placed, by group. Infeasible nodes do not count as failures as long as another node is
   * feasible.
   */
  get failures(): Readonly<Record<string, FailedMetric>> {
    const failures = new Map<string, FailedMetric>();
    for (const groups of this.full.values()) {
      for (const [group, metric] of groups) {
        const known = failures.get(group);
        failures.set(
          group,
          known === undefined ? metric : { ...known, coalescedFailures: known.coalescedFailures + 1 },
        );
      }
    }
    for (const [group, metric] of this.#filtered) {
      if (this.#isFilterFailure(group) && !failures.has(group)) failures.set(group, metric);
    }
    return Object.fromEntries(
      [...failures].map(([group, metric], at) => [
        group,
        at < MAX_EXPLAINED_GROUPS ? this.#explained(group, metric) : metric,
      ]),
    );
  }

  /** Whether a placement has failed that a change of a CSI volume or its claims may allow. */
  get waitsForVolumes(): boolean {
    return [...this.#withoutVolumes.keys()].some((group) => this.#isFilterFailure(group));
  }

  #isFilterFailure(group: string): boolean {
    return !this.#present.has(group) || this.#unsupported.has(group) || this.#withoutVolumes.get(group) === true;
  }

  #explained(name: string, metric: FailedMetric): FailedMetric {
    const { job } = this.books;
    const group = job?.taskGroups.find((each) => each.name === name);
    if (job === undefined || group === undefined) return metric;
    const full = this.#fullNodes.get(name) ?? [];
    // Infeasible nodes are a cause only if there are no others.
    const infeasible = full.length > 0 ? [] : (this.#filteredNodes.get(name) ?? []);
    return { ...metric, causes: this.books.stack(job).explainOn(group, full, infeasible) };
  }

  #make(): void {
    const { books } = this;
    const { state, evaluation, nowMs, followUps } = books.options;
    const { job, context, deployments } = books;
    const { stops, notes, groups, wanted, running } = reconcileSystem({
      job,
      allocations: books.allocations,
      deployments,
      nowMs,
      evalId: evaluation.id,
      isRequested: evaluation.triggeredBy === 'job-register',
      evaluation: (id) => state.evaluation(id),
      nodes: job === undefined ? [] : candidateNodes(state, job).nodes,
      node: (id) => state.node(id),
      jobOf: (allocation) => books.jobOf(allocation),
      canStay: (allocation, group) => books.canStay(allocation, group),
      excludes: (node, group) => job !== undefined && books.stack(job).excludes(node, group),
      followUps,
    });
    for (const group of running) this.#present.add(group);
    for (const { allocation, stop } of stops) context.stop(allocation, stop);
    for (const allocation of notes) context.place(allocation);
    books.endDeployments(cancellations(job, deployments));
    if (job === undefined) return;
    for (const { group } of groups) if (unplaceableReason(job, group) !== undefined) this.#unsupported.add(group.name);
    const lacking = new Map(groups.map((each) => [each.group, this.#update(each, job)]));
    const held = new Map(groups.map(({ group, heldCanaries }) => [group, heldCanaries]));
    for (const each of wanted) {
      const left = lacking.get(each.group) ?? 0;
      const isCanary = left + (held.get(each.group) ?? 0) > 0 && this.#isCanary(each.previous);
      const isPlaced = this.#place(each, each.version?.job ?? job, isCanary);
      // A failed canary that cannot be replaced yet must keep its deployment from succeeding.
      const isAwaited = each.previous?.clientStatus === 'failed' && this.#isCanary(each.previous);
      if (!isPlaced && !isAwaited) continue;
      this.#change(each.group);
      if (isCanary) lacking.set(each.group, left - 1);
    }
    for (const [group, left] of lacking) {
      if (left <= 0 || books.deployment?.status === 'paused') continue;
      const due = new Set(wanted.map(({ previous }) => previous));
      const returning = this.#returningCanaries(group).filter((each) => !due.has(each));
      if (left > returning.length) this.#dropCanaries(group, left - returning.length, job);
    }
    this.#count(job);
    if (this.#isChanging || groups.some(({ isFrozen }) => isFrozen)) return;
    const leaving = new Set([...stops.map(({ allocation }) => allocation), ...notes].map(({ id }) => id));
    const isStarting = (each: Allocation): boolean =>
      !isServerTerminal(each) && !leaving.has(each.id) && awaitsHealth(each, books.deployment);
    if (!books.allocations.some(isStarting)) books.endDeployments(success(books.deployment));
  }

  /**
   * Moves a group's allocations to the current version, as many as its deployment allows.
   * @returns the number of canaries that it still lacks
   */
  #update({ group, inPlace, outdated, limit, isCanarying, progress, upToDate }: SystemGroupChanges, job: Job): number {
    const { books } = this;
    this.#places.set(group.name, upToDate);
    if (progress !== undefined && progress !== books.deployment?.taskGroups[group.name]) {
      this.#joining.set(group.name, progress);
    }
    for (const allocation of inPlace) {
      this.#join(group, job);
      books.updateInPlace(allocation, group, job);
      this.#present.add(group.name);
      this.#change(group);
    }
    // Otherwise each crash would bring the version to one more node, without a promotion.
    const reserved = isCanarying ? Math.min(limit, this.#returningCanaries(group).length) : 0;
    let left = limit - reserved;
    for (const each of outdated) {
      if (left > 0) {
        if (!this.#place(each, job, isCanarying)) continue;
        left -= 1;
      } else {
        this.#present.add(group.name);
        if (isCanarying) books.want(group);
      }
      this.#change(group);
    }
    return isCanarying ? left + reserved : 0;
  }

  #isCanary(allocation: Allocation | undefined): boolean {
    return allocation?.deploymentStatus?.canary === true && allocation.deploymentId === this.books.deployment?.id;
  }

  /** The failed canaries that are replaced on their nodes after a delay. */
  #returningCanaries({ name }: TaskGroup): readonly Allocation[] {
    return this.books.allocations.filter((each) => {
      const { taskGroup, clientStatus, nextAllocation, nodeId } = each;
      if (taskGroup !== name || clientStatus !== 'failed' || nextAllocation !== '' || !this.#isCanary(each))
        return false;
      const node = this.books.options.state.node(nodeId);
      return node !== undefined && isReady(node);
    });
  }

  /** Reduces the number of canaries, because no other node can take one. */
  #dropCanaries({ name }: TaskGroup, count: number, job: Job): void {
    const joining = this.#joining.get(name);
    const progress = joining ?? this.books.deployment?.taskGroups[name];
    if (progress === undefined) return;
    const reduced = { ...progress, desiredCanaries: progress.desiredCanaries - count };
    if (joining === undefined) this.#deploy(job, { [name]: reduced });
    else this.#joining.set(name, reduced);
  }

  /** Records a slot of the group that this or a later plan changes. */
  #change({ name }: TaskGroup): void {
    this.#isChanging = true;
    this.#places.set(name, (this.#places.get(name) ?? 0) + 1);
  }

  /** Adds a group to the deployment once it has something to deploy. */
  #join({ name }: TaskGroup, job: Job): void {
    const progress = this.#joining.get(name);
    if (progress === undefined) return;
    this.#joining.delete(name);
    this.#deploy(job, { [name]: progress });
  }

  /** Updates the deployment's desired totals, which change with the nodes. */
  #count(job: Job): void {
    const { deployment } = this.books;
    if (deployment === undefined || !isActiveDeployment(deployment)) return;
    const counted = Object.entries(deployment.taskGroups).map(
      ([name, group]) => [name, { ...group, desiredTotal: this.#places.get(name) ?? 0 }] as const,
    );
    const changed = counted.filter(
      ([name, { desiredTotal }]) => deployment.taskGroups[name]?.desiredTotal !== desiredTotal,
    );
    if (changed.length > 0) this.#deploy(job, Object.fromEntries(changed));
  }

  #deploy(job: Job, groups: GroupDeployments): void {
    this.books.deploy(job, groups, () => ({ id: this.#random.uuid(), evalPriority: job.priority }));
  }

  /** @returns whether the allocation was placed */
  #place({ node, group, name, previous, previousStop }: WantedOnNode, job: Job, isCanary = false): boolean {
    const { books } = this;
    const { context, options } = books;
    if (previous !== undefined && previousStop !== undefined) context.stop(previous, previousStop);
    const stack = books.stack(job);
    const found = stack.selectOrPreemptOn(node, group);
    if (found.node === undefined) {
      const [dimension = ''] = Object.keys(found.metric.dimensionExhausted);
      // Before the previous allocation gets its resources back.
      const full = found.isFiltered ? undefined : stack.fullNode(node, group, dimension);
      if (Object.keys(found.metric.constraintFiltered).some(isObstacleReason))
        this.#lackVolume(node, group, previousStop !== undefined);
      if (previous !== undefined && previousStop !== undefined) {
        context.unstop(previous);
        this.#present.add(group.name);
        if (full === undefined) this.#unsupported.add(group.name);
        // The job is blocked as if it lacked a volume, because it must not look healthy while its old allocation has an
        // open port.
        if (OPEN_PRIVATE_PORTS in found.metric.constraintFiltered) this.#lackVolume(node, group, true);
      }
      if (full === undefined) this.#filter(node, group.name, found.metric);
      else {
        books.want(group);
        this.#fill(full, group.name, found.metric);
      }
      return false;
    }
    books.want(group);
    this.#present.add(group.name);
    this.#join(group, job);
    const fresh = { id: this.#random.uuid(), name, evalId: options.evaluation.id, group, found };
    const isRetry = previous?.clientStatus === 'failed' && previous.jobModifyIndex === job.jobModifyIndex;
    books.place({
      ...newAllocation(fresh, job),
      ...books.deployed(group, { isCanary }),
      previousAllocation: previous?.id ?? '',
      ...(isRetry && { rescheduleTracker: trackerOfReplacement(previous, SYSTEM_RESCHEDULE, options.nowMs) }),
    });
    return true;
  }

  /** A node without the plugin or outside of the topology is not meant to run the group, unless it does already. */
  #lackVolume(node: Node, group: TaskGroup, isUpdate: boolean): void {
    const kind = this.books.context.csi.obstacle(node, claimsFor(group, '') ?? [])?.kind;
    const isWanted = isUpdate || (kind !== 'no plugin' && kind !== 'topology');
    if (isWanted) this.books.want(group);
    if (isWanted || !this.#withoutVolumes.has(group.name)) this.#withoutVolumes.set(group.name, isWanted);
  }

  #filter(node: Node, group: string, metric: AllocMetric): void {
    append(this.#filteredNodes, group, node);
    const known = this.#filtered.get(group);
    this.#filtered.set(group, known === undefined ? metric : mergedMetric(known, metric));
  }

  #fill(full: FullNode, group: string, metric: AllocMetric): void {
    append(this.#fullNodes, group, full);
    const groups = this.full.get(full.node.id) ?? new Map<string, FailedMetric>();
    const { namespace } = this.books.options.evaluation;
    const causes = groups.size < MAX_EXPLAINED_GROUPS ? shortageCauses([full], namespace) : undefined;
    this.full.set(full.node.id, groups.set(group, { ...metric, causes }));
  }
}
