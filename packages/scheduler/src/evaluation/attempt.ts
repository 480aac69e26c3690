import type {
  Allocation,
  Deployment,
  DeploymentUpdate,
  Evaluation,
  Job,
  Node,
  PlanResult,
  TaskGroup,
} from '@steppe/domain';
import { isActiveDeployment, isNoOp, isServerTerminal } from '@steppe/domain/internal';
import type { GroupDeployments } from '../deployments/group-progress.js';
import { jobDeployments, type JobDeployments } from '../deployments/job-deployments.js';
import { newDeployment, withGroups } from '../deployments/planned-deployment.js';
import type { ClassFindings } from '../feasibility/feasibility.js';
import { candidateNodes, isNodeOf } from '../placement/candidate-nodes.js';
import { NodeStack } from '../placement/node-stack.js';
import { PlacementContext, type UnwrittenAllocations } from '../placement/placement-context.js';
import { EvaluationRandom } from '../rank/seeded-order.js';
import { DESCRIPTIONS } from '../reconcile/descriptions.js';
import type { FollowUps } from '../reconcile/follow-ups.js';
import type { VersionKey } from '../reconcile/reconciliation.js';
import type { GuardedRule } from '../rules/guarded-rule.js';
import type { SchedulingState } from '../state/scheduling-state.js';
import type { DraftPlan } from '../worker/planner.js';
import { desiredUpdates } from './desired-updates.js';

export interface AttemptOptions {
  readonly evaluation: Evaluation;
  readonly state: SchedulingState;
  /** Shared by all attempts of the evaluation, in Unix milliseconds. */
  readonly nowMs: number;
  readonly followUps: FollowUps;
  readonly rules: readonly GuardedRule[];
  readonly unwritten?: UnwrittenAllocations | undefined;
}

/** The fields that tie a new allocation to its deployment. */
export type DeploymentFields = Pick<Allocation, 'deploymentId' | 'deploymentStatus'>;

const CANARY = { healthy: undefined, timestampMs: 0, canary: true, modifyIndex: 0 };

/** One attempt at a plan: the state it is based on, the plan so far, and its outcome. */
export class Attempt {
  readonly options: AttemptOptions;
  /** The newest version; `undefined` once the job is purged. */
  readonly job: Job | undefined;
  readonly context: PlacementContext;
  /** The job's deployments before the plan. */
  readonly deployments: JobDeployments;
  /** By the index of the job's version. */
  readonly #stacks = new Map<number, NodeStack>();
  /** Separate, because a node that an allocation cannot stay on may still suit those that are blocked. */
  #inPlaceStack: NodeStack | undefined;
  /** The deployment that the plan creates or updates. */
  #deployment: Deployment | undefined;
  #deploymentUpdates: readonly DeploymentUpdate[] = [];
  /** The planned deployment once it is committed. A plan that is rejected entirely creates none. */
  #written: Deployment | undefined;
  /** Number of allocations to place, by group. */
  readonly #wanted = new Map<string, number>();
  /** Ids of new allocations. */
  readonly #placed = new Set<string>();
  /** Number of new allocations that were committed, by group. */
  readonly #done = new Map<string, number>();

  constructor(options: AttemptOptions) {
    const { state, evaluation } = options;
    const { namespace, jobId, priority } = evaluation;
    this.options = options;
    this.job = state.job(namespace, jobId);
    this.context = new PlacementContext(state, this.job ?? { namespace, id: jobId, priority, allAtOnce: false });
    this.deployments = jobDeployments(this.job, state.deploymentsOfJob(namespace, jobId));
  }

  /** All allocations of the job, including terminal ones. */
  get allocations(): readonly Allocation[] {
    const { state, evaluation } = this.options;
    return state.allocationsOfJob(evaluation.namespace, evaluation.jobId);
  }

  /** The job version that an allocation belongs to. */
  jobOf({ namespace, jobId, jobModifyIndex }: VersionKey): Job | undefined {
    return this.options.state.jobVersion(namespace, jobId, jobModifyIndex);
  }

  /** Returns the placement stack for a version of a job that has not been purged. */
  stack(job: Job): NodeStack {
    const stack = this.#stacks.get(job.jobModifyIndex) ?? this.#createStack(job);
    this.#stacks.set(job.jobModifyIndex, stack);
    return stack;
  }

  #createStack(job: Job): NodeStack {
    const { state, evaluation, rules } = this.options;
    return new NodeStack(
      { job, candidates: candidateNodes(state, job) },
      { context: this.context, random: new EvaluationRandom(evaluation.id, state.index), rules },
    );
  }

  /** The deployment of the job's current version with the plan applied. */
  get deployment(): Deployment | undefined {
    return this.#deployment ?? this.deployments.current;
  }

  /**
   * Id of the deployment that the evaluation created or belongs to: the job's newest one, even if it has ended. Not so
   * after failed placements, because `job run` would report the earlier success.
   */
  deploymentId(failures: Evaluation['failedTgAllocs']): string {
    const { current, earlier } = this.deployments;
    const ended = Object.keys(failures).length === 0 ? earlier[0] : undefined;
    return (this.#written ?? current ?? ended)?.id ?? this.options.evaluation.deploymentId;
  }

  /**
   * Adds or updates groups in the deployment of the job's current version.
   * @param made - the settings of a new deployment, if there is none yet
   */
  deploy(job: Job, groups: GroupDeployments, made: () => Pick<Deployment, 'id' | 'evalPriority'>): void {
    const { deployment } = this;
    this.#deployment = deployment === undefined ? newDeployment(job, made(), groups) : withGroups(deployment, groups);
  }

  endDeployments(updates: readonly DeploymentUpdate[]): void {
    this.#deploymentUpdates = [...this.#deploymentUpdates, ...updates];
  }

  /** Ties a new allocation to the deployment, if that is active and its group takes part. */
  deployed(
    { name }: TaskGroup,
    { isCanary = false }: { readonly isCanary?: boolean | undefined } = {},
  ): DeploymentFields {
    const { deployment } = this;
    const isPart = deployment?.taskGroups[name] !== undefined && isActiveDeployment(deployment);
    return { deploymentId: isPart ? deployment.id : '', deploymentStatus: isPart && isCanary ? CANARY : undefined };
  }

  /** Whether an allocation can stay on its node under the current version of the job. */
  canStay(allocation: Allocation, group: TaskGroup): boolean {
    const node = this.options.state.node(allocation.nodeId);
    if (node === undefined || this.job === undefined || !isNodeOf(node, this.job)) return false;
    if (this.#fitsWithout([allocation], node, group, this.job)) return true;
    // It may have been placed on the resources of allocations that are still shutting down.
    const stopping = this.context.proposedOn(node.id).allocations.filter(isServerTerminal);
    return stopping.length > 0 && this.#fitsWithout([allocation, ...stopping], node, group, this.job);
  }

  #fitsWithout(ignored: readonly [own: Allocation, ...Allocation[]], node: Node, group: TaskGroup, job: Job): boolean {
    for (const each of ignored) this.context.stop(each, { desiredDescription: DESCRIPTIONS.inPlace });
    this.#inPlaceStack ??= this.#createStack(job);
    const found = this.#inPlaceStack.selectOn(node, group, ignored[0].name);
    for (const each of ignored) this.context.unstop(each);
    return found.node !== undefined;
  }

  /** Updates an allocation in place to the current version of the job, which resets its health. */
  updateInPlace(allocation: Allocation, group: TaskGroup, { version, jobModifyIndex }: Job): void {
    this.context.place({
      ...allocation,
      ...this.deployed(group),
      evalId: this.options.evaluation.id,
      jobVersion: version,
      jobModifyIndex,
      desiredDescription: DESCRIPTIONS.inPlace,
    });
  }

  want(group: TaskGroup): void {
    count(this.#wanted, group.name);
  }

  /** Adds a new allocation to the plan. */
  place(allocation: Allocation): void {
    this.#placed.add(allocation.id);
    this.context.place(allocation);
  }

  /** `undefined` if the plan contains no changes. */
  plan(): DraftPlan | undefined {
    const draft = this.#draft();
    return isNoOp(draft) ? undefined : draft;
  }

  /** Records the result of the plan. @returns whether the whole plan was committed */
  account({ nodeAllocation, nodeUpdate, deployment }: PlanResult): boolean {
    this.#written = deployment;
    for (const allocation of Object.values(nodeAllocation).flat()) {
      if (this.#placed.has(allocation.id)) count(this.#done, allocation.taskGroup);
    }
    const draft = this.context.plan();
    return (
      Object.keys(draft.nodeAllocation).every((nodeId) => Object.hasOwn(nodeAllocation, nodeId)) &&
      Object.keys(draft.nodeUpdate).every((nodeId) => Object.hasOwn(nodeUpdate, nodeId))
    );
  }

  /** Number of allocations still to be placed, by group. */
  get queued(): Readonly<Record<string, number>> {
    const groups = this.job?.stop === false ? this.job.taskGroups : [];
    return Object.fromEntries(
      groups.map(({ name }) => [name, (this.#wanted.get(name) ?? 0) - (this.#done.get(name) ?? 0)]),
    );
  }

  /** The changes of the plan, by group; `undefined` for a job that was purged. */
  get annotations(): Evaluation['planAnnotations'] {
    if (this.job === undefined) return undefined;
    const changes = { drafts: [this.#draft()], evaluation: { queuedAllocations: this.queued } };
    const { all: preemptedAllocs } = this.context.preemptions;
    return {
      desiredTgUpdates: desiredUpdates(this.job, this.allocations, changes),
      ...(preemptedAllocs.length > 0 && { preemptedAllocs }),
    };
  }

  /** Class eligibility, as determined for all versions of the job that were placed. */
  get findings(): ClassFindings {
    const all = [...this.#stacks.values()].map(({ findings }) => findings);
    const eligibility: Record<string, boolean> = {};
    for (const [computedClass, isEligible] of all.flatMap((each) => Object.entries(each.eligibility))) {
      eligibility[computedClass] = eligibility[computedClass] === true || isEligible;
    }
    const resources = [...new Set(all.flatMap((each) => each.resources ?? []))];
    return { eligibility, resources, hasEscaped: all.some(({ hasEscaped }) => hasEscaped) };
  }

  #draft(): DraftPlan {
    const deploymentUpdates = this.#deploymentUpdates;
    return {
      ...this.context.plan(),
      ...(this.#deployment === undefined ? {} : { deployment: this.#deployment }),
      ...(deploymentUpdates.length === 0 ? {} : { deploymentUpdates }),
    };
  }
}

function count(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
