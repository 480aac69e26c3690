import type { Allocation, Job, Node, TaskGroup } from '@steppe/domain';
import {
  hasStickyDisk,
  hasStickyVolume,
  isServerTerminal,
  isTerminalAllocation,
  type FailedMetric,
} from '@steppe/domain/internal';
import type { Random } from '@steppe/runtime';
import { MAX_EXPLAINED_GROUPS } from '../causes/placement-causes.js';
import { Attempt, type AttemptOptions } from '../evaluation/attempt.js';
import type { TentativeAttempt } from '../evaluation/unwritten-plans.js';
import { isNodeOf, isReady } from '../placement/candidate-nodes.js';
import { newAllocation } from '../placement/new-allocation.js';
import type { Wanted } from '../reconcile/reconciliation.js';
import { reconcile } from '../reconcile/reconcile.js';
import { trackerOfReplacement } from '../reconcile/reschedule.js';

/** One attempt at a plan for a service or batch job, based on one state. */
export class GenericAttempt implements TentativeAttempt {
  readonly books: Attempt;
  readonly added: Allocation[] = [];
  readonly #random: Random;
  readonly #failures = new Map<string, FailedMetric>();
  /** By version of a group. */
  readonly #failedSearches = new Map<TaskGroup, number>();
  readonly #triedAlternatives = new Set<Wanted>();
  #laterFailures: Readonly<Record<string, FailedMetric>> = {};
  #lacksRoom = false;

  /** Reconciles the job's allocations and finds nodes for the missing ones. */
  constructor(options: AttemptOptions, { random }: { readonly random: Random }, skipsCanaries = false) {
    this.books = new Attempt(options);
    this.#random = random;
    const { job } = this.books;
    // The job was stopped and registered again with another type, whose scheduler has its own evaluation.
    const isForOthers = job?.stop === false && job.type !== 'service' && job.type !== 'batch';
    if (!isForOthers) this.#make(skipsCanaries);
  }

  /** Why allocations could not be placed, by group. */
  get failures(): Readonly<Record<string, FailedMetric>> {
    return { ...this.#laterFailures, ...Object.fromEntries(this.#failures) };
  }

  get isHindered(): boolean {
    return this.#lacksRoom && this.books.context.hasSeenUnwritten;
  }

  #make(skipsCanaries: boolean): void {
    const { books } = this;
    const { state, evaluation, nowMs, followUps, unwritten } = books.options;
    const { job, context } = books;
    const { stops, notes, inPlace, wanted, deployed, deploymentUpdates, success, hasWaitingGroup } = reconcile({
      job,
      allocations: books.allocations,
      deployments: books.deployments,
      evalId: evaluation.id,
      nowMs,
      node: (id) => state.node(id),
      evaluation: (id) => state.evaluation(id),
      jobOf: (allocation) => books.jobOf(allocation),
      canStay: (allocation, group) => books.canStay(allocation, group),
      followUps,
      skipsCanaries,
    });
    for (const { allocation, stop } of stops) context.stop(allocation, stop);
    for (const allocation of notes) if (allocation.clientStatus === 'unknown') context.place(allocation);
    books.endDeployments(deploymentUpdates);
    if (job === undefined) return;
    if (Object.keys(deployed).length > 0) {
      books.deploy(job, deployed, () => ({ id: this.#random.uuid(), evalPriority: evaluation.priority }));
    }
    for (const { allocation, group } of inPlace) books.updateInPlace(allocation, group, job);
    // Whether an allocation stays does not depend on plans that may fail.
    if (unwritten !== undefined) context.countUnwritten(unwritten);
    const canaries = wanted.filter(({ isCanary }) => isCanary);
    for (const each of wanted) if (each.isCanary !== true && each.beside === undefined) this.#place(each, job);
    if (canaries.length > 0) this.#supersede(canaries, job);
    for (const each of canaries) this.#place(each, job);
    for (const each of wanted) this.#placeSuccessor(each, job);
    // These come last, because an update may have stopped them.
    for (const each of notes) if (each.clientStatus !== 'unknown' && !context.isStopped(each)) context.place(each);
    if (this.#failures.size === 0) books.endDeployments(success);
    // A dry run also says whether the waiting groups will find room.
    if (hasWaitingGroup && evaluation.annotatePlan && !skipsCanaries)
      this.#laterFailures = new GenericAttempt(books.options, { random: this.#random }, true).failures;
  }

  /** Canaries are spread for the time after their promotion, when the old allocations with their names are gone. */
  #supersede(canaries: readonly Wanted[], { jobModifyIndex }: Job): void {
    const live = this.books.allocations.filter((each) => !isTerminalAllocation(each));
    const current = live.filter((each) => each.jobModifyIndex === jobModifyIndex);
    const names = new Set([...canaries, ...current].map(({ name }) => name));
    for (const each of live)
      if (each.jobModifyIndex !== jobModifyIndex && names.has(each.name)) this.books.context.supersede(each);
  }

  #place(wanted: Wanted, current: Job): void {
    const { group, previous, previousStop, version } = wanted;
    const job = version?.job ?? current;
    const { context, options } = this.books;
    this.books.want(group);
    const failedSearches = this.#failedSearches.get(group) ?? 0;
    if (failedSearches >= (hasOwnChance(wanted) ? MAX_FAILED_SEARCHES : 1)) return this.#coalesceFailure(group);
    const ending = previous === undefined || isServerTerminal(previous) ? undefined : previousStop;
    if (previous !== undefined && ending !== undefined) context.stop(previous, ending);
    const stack = this.books.stack(job);
    const selection = {
      penaltyNodes: penaltyNodes(wanted),
      preferredNode: this.#preferredNode(wanted, job),
      name: wanted.name,
    };
    const found = stack.select(group, selection);
    this.#lacksRoom ||=
      found.node === undefined ||
      found.preempted !== undefined ||
      (selection.preferredNode ?? found.node).id !== found.node.id;
    if (found.node === undefined) {
      if (this.#failures.has(group.name)) this.#coalesceFailure(group);
      else {
        const isExplained = this.#failures.size < MAX_EXPLAINED_GROUPS;
        this.#failures.set(group.name, {
          ...found.metric,
          ...(isExplained && { causes: stack.explain(group, selection) }),
        });
      }
      this.#failedSearches.set(group, failedSearches + 1);
      if (previous !== undefined && ending !== undefined) context.unstop(previous);
      if (previous?.clientStatus === 'failed' && wanted.isReschedule) this.#noteNoPlacement(previous);
      return this.#placeAlternative(wanted, job);
    }
    const { evaluation, nowMs } = options;
    const fresh = { id: this.#random.uuid(), name: wanted.name, evalId: evaluation.id, group, found };
    const placed = {
      ...newAllocation(fresh, job),
      ...(version === undefined ? this.books.deployed(group, wanted) : { deploymentId: version.deploymentId }),
      previousAllocation: previous?.id ?? '',
      rescheduleTracker: trackerOf(wanted, this.books.job, nowMs),
    };
    this.added.push(placed);
    this.books.place(placed);
  }

  #placeSuccessor(wanted: Wanted, current: Job): void {
    const { group, name, beside, isOptional, version } = wanted;
    // An update may already have stopped the allocation that the successor is for.
    if (beside === undefined || this.books.context.isStopped(beside)) return;
    const fits = (): boolean => this.books.stack(version?.job ?? current).select(group, { name }).node !== undefined;
    if (isOptional !== true || (!this.#failedSearches.has(group) && fits())) this.#place(wanted, current);
    else this.#lacksRoom = true;
  }

  /** Another allocation may fit in the place of its predecessor, so that the update need not wait for this one. */
  #placeAlternative({ alternatives = [] }: Wanted, job: Job): void {
    const { context } = this.books;
    for (const each of alternatives) {
      const { group, name, previous, previousStop } = each;
      if (this.#triedAlternatives.has(each) || previous === undefined || previousStop === undefined) continue;
      this.#triedAlternatives.add(each);
      context.stop(previous, previousStop);
      const { node } = this.books.stack(job).select(group, { name, preferredNode: this.#preferredNode(each, job) });
      context.unstop(previous);
      if (node !== undefined) return this.#place(each, job);
    }
  }

  #coalesceFailure({ name }: TaskGroup): void {
    const failed = this.#failures.get(name);
    if (failed !== undefined) this.#failures.set(name, { ...failed, coalescedFailures: failed.coalescedFailures + 1 });
  }

  /** The previous node, if the group's disk or one of its volumes is sticky. */
  #preferredNode({ group, previous }: Wanted, job: Job): Node | undefined {
    const isSticky = hasStickyDisk(group) || hasStickyVolume(group);
    if (previous === undefined || !isSticky) return undefined;
    const node = this.books.options.state.node(previous.nodeId);
    return node !== undefined && isReady(node) && isNodeOf(node, job) ? node : undefined;
  }

  /** Records once on a failed allocation that no replacement could be placed. */
  #noteNoPlacement(previous: Allocation): void {
    const tracker = previous.rescheduleTracker ?? { events: [], lastReschedule: '' };
    if (tracker.lastReschedule === NO_PLACEMENT) return;
    this.books.context.place({ ...previous, rescheduleTracker: { ...tracker, lastReschedule: NO_PLACEMENT } });
  }
}

const NO_PLACEMENT = 'no placement';
/** A failed search visits every node. */
const MAX_FAILED_SEARCHES = 100;

/** Whether an allocation may fit where another of its group did not: on its own volume, or in its predecessor's place. */
const hasOwnChance = ({ group, previous, previousStop }: Wanted): boolean =>
  Object.values(group.volumes).some(({ sticky, perAlloc }) => sticky || perAlloc) ||
  (previous !== undefined && previousStop !== undefined && !isTerminalAllocation(previous));

function penaltyNodes({ previous, isReschedule }: Wanted): ReadonlySet<string> {
  if (!isReschedule || previous === undefined) return new Set();
  const events = previous.rescheduleTracker?.events ?? [];
  return new Set([previous.nodeId, ...events.map(({ previousNodeId }) => previousNodeId)]);
}

/** A replacement for an allocation that did not fail keeps its reschedule history, unless it is a new version. */
function trackerOf(
  { group, previous, isReschedule, previousStop }: Wanted,
  current: Job | undefined,
  nowMs: number,
): Allocation['rescheduleTracker'] {
  if (previous === undefined) return undefined;
  if (!isReschedule) return previousStop === undefined ? previous.rescheduleTracker : undefined;
  // The current policy decides on rescheduling, also where an earlier version is placed.
  const policy = current?.taskGroups.find(({ name }) => name === group.name)?.reschedulePolicy;
  return trackerOfReplacement(previous, policy, nowMs);
}
