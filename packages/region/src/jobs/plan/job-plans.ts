import {
  newEvaluation,
  type Allocation,
  type Evaluation,
  type FieldDiff,
  type Job,
  type JobDiff,
  type TaskDiff,
  type TaskGroupDiff,
} from '@steppe/domain';
import { jobDiffSteps, type DesiredUpdates } from '@steppe/domain/internal';
import { TimeSlicer, type Clock, type Random } from '@steppe/runtime';
import type { DraftPlan, Planner, PlanOutcome, SchedulerContribution, SchedulingState } from '@steppe/scheduler';
import { desiredUpdates, missingNodes } from '@steppe/scheduler/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { ALLOCATIONS } from '@steppe/state/internal';
import { holdWarnings } from '../../import/job-holds.js';
import { encodeNextLaunch } from '../../launches/launch-times.js';
import { readJob } from '../../scheduling/job-rows.js';
import { SchedulingStateView } from '../../scheduling/scheduling-state-view.js';
import { withAbsentVolumes } from '../../volumes/absent-volumes.js';
import { withReview, type WithAdmissions } from '../admission/job-admissions.js';
import { reviewSubmission } from '../admission/review-submission.js';
import { requireAdmitted } from '../admission/verdict.js';
import { domainWarnings, requireDomains } from '../../domains/domain-admission.js';
import { tagWarnings } from '../../domains/tag-warnings.js';
import { admitSubmittedJob, isUnchanged, normalizeStoredJob } from '../admit-job.js';
import { isStalled } from '../is-stalled.js';
import type { JobSettings } from '../job-settings.js';
import type { JobAuthor } from '../store-job.js';
import { isOnEveryNode } from '../health/group-tally.js';

/** Names of the updates in the output of `nomad job plan`. */
const UPDATE_NAMES: readonly (readonly [field: keyof DesiredUpdates, name: string])[] = [
  ['Ignore', 'ignore'],
  ['Place', 'create'],
  ['Migrate', 'migrate'],
  ['Stop', 'destroy'],
  ['InPlaceUpdate', 'in-place update'],
  ['DestructiveUpdate', 'create/destroy update'],
  ['Canary', 'canary'],
  ['Preemptions', 'preemptions'],
];

export interface JobPlansDeps extends WithAdmissions {
  readonly state: StateStore;
  readonly schedulers: readonly SchedulerContribution[];
  readonly clock: Clock;
  readonly random: Random;
}

interface PlanOptions extends Pick<JobAuthor, 'caller' | 'callerSignal'> {
  readonly diff: boolean;
  readonly signal: AbortSignal;
}

/** Expected effects of registering a job. */
export interface JobPlan {
  readonly updates: Readonly<Record<string, Readonly<DesiredUpdates>>>;
  /** Allocations of other jobs that would be preempted. */
  readonly preempted: readonly Allocation[];
  /** The evaluation as its scheduler would leave it. */
  readonly evaluation: Evaluation;
  /** Follow-up evaluations that the scheduler would create. */
  readonly created: readonly Evaluation[];
  readonly diff: JobDiff | undefined;
  /** Index of the existing job; 0 if there is none. */
  readonly jobModifyIndex: number;
  /** Index of the state that the plan is based on. */
  readonly index: number;
  readonly warnings: readonly string[];
  /** When a periodic job would be launched next, as the API shows it; `null` for never. */
  readonly nextLaunch: string | null;
}

/**
 * Dry-runs the real scheduler on the state as it would be after a registration. Yields to the event loop, because
 * planning a job with many groups is slow.
 */
export class JobPlans {
  readonly #settings: JobSettings;
  readonly #deps: JobPlansDeps;

  constructor(settings: JobSettings, deps: JobPlansDeps) {
    this.#settings = settings;
    this.#deps = deps;
  }

  /** @throws JOB_INVALID, JOB_ADMISSION_*, and what a scheduler throws */
  async plan(given: Job, { diff, signal, ...author }: PlanOptions): Promise<JobPlan> {
    const { state, clock, random } = this.#deps;
    const turns = new TimeSlicer(clock);
    const snapshot = state.snapshot();
    const { job: valid, warnings } = admitSubmittedJob(snapshot, given, this.#settings);
    const { job: admitted, warnings: ofRules } = await withReview(this.#deps, author, (review) =>
      requireAdmitted(reviewSubmission(review, snapshot, valid, 'plan')),
    );
    requireDomains(snapshot, admitted);
    if (turns.isOver) await turns.next({ signal });
    const existing = readJob(snapshot, admitted);
    const planned = plannedJob(admitted, existing, snapshot);
    const id = random.uuid();
    const details = { id, triggeredBy: 'job-register', annotatePlan: true, nowMs: clock.now() } as const;
    const evaluation = newEvaluation(planned, details);
    if (turns.isOver) await turns.next({ signal });
    const view = new PlannedView(snapshot, planned);
    const planner = new RecordingPlanner(view, evaluation);
    await this.#schedulerOf(planned).process(evaluation, planner, { signal });
    if (turns.isOver) await turns.next({ signal });
    const before = existing && normalizeStoredJob(existing);
    const updates = desiredUpdates(planned, view.allocationsOfJob(planned.namespace, planned.id), planner);
    const after = planned === existing && before ? before : planned;
    const evictions = planner.drafts.flatMap(({ nodePreemptions = {} }) => Object.values(nodePreemptions).flat());
    const preempted = evictions.map(({ allocationId }) => snapshot.get(ALLOCATIONS, allocationId));
    return {
      updates,
      preempted: preempted.filter((each) => each !== undefined),
      evaluation: withAbsentVolumes(snapshot, planner.evaluation, planned),
      created: planner.created,
      diff: diff ? annotatedDiff(await diffInTurns(before, after, { turns, signal }), updates) : undefined,
      jobModifyIndex: existing?.jobModifyIndex ?? 0,
      index: snapshot.index,
      warnings: [
        ...warnings,
        ...ofRules,
        ...nodeWarnings(view, planned),
        ...holdWarnings(snapshot, planned),
        ...domainWarnings(snapshot, planned),
        ...tagWarnings(snapshot, planned),
      ],
      nextLaunch: encodeNextLaunch(planned, clock.now()),
    };
  }

  #schedulerOf({ type }: Job): SchedulerContribution {
    const scheduler = this.#deps.schedulers.find((each) => each.type === type);
    if (scheduler === undefined) throw new Error(`no scheduler for jobs of type ${type}`);
    return scheduler;
  }
}

/** A system job without nodes has nothing to place, so its plan has no failures. */
function nodeWarnings(view: PlannedView, job: Job): readonly string[] {
  const cause = isOnEveryNode(job) && !job.stop ? missingNodes(view.nodes(), job) : undefined;
  return cause === undefined ? [] : [`The job would run nowhere. ${cause.message}`];
}

async function diffInTurns(
  before: Job | undefined,
  after: Job,
  { turns, signal }: { readonly turns: TimeSlicer; readonly signal: AbortSignal },
): Promise<JobDiff> {
  const steps = jobDiffSteps(before, after);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    if (turns.isOver) await turns.next({ signal });
  }
}

/** The job with the fields that servers would set. */
function plannedJob(job: Job, existing: Job | undefined, reader: StateReader): Job {
  const index = reader.index + 1;
  if (existing === undefined)
    return { ...job, version: 0, createIndex: index, modifyIndex: index, jobModifyIndex: index };
  if (isUnchanged(existing, job) && !isStalled(reader, existing)) return existing;
  const version = existing.version + 1;
  return { ...job, version, createIndex: existing.createIndex, modifyIndex: index, jobModifyIndex: index };
}

/** Annotates a job diff with the resulting allocation updates. */
function annotatedDiff(diff: JobDiff, updates: Readonly<Record<string, Readonly<DesiredUpdates>>>): JobDiff {
  const groups = diff.TaskGroups?.map((group) => annotatedGroup(group, updates[group.Name])) ?? null;
  return { ...diff, TaskGroups: groups };
}

function annotatedGroup(group: TaskGroupDiff, updates: Readonly<DesiredUpdates> | undefined): TaskGroupDiff {
  if (updates === undefined) return group;
  const counts = UPDATE_NAMES.filter(([field]) => updates[field] > 0).map(([field, name]) => [name, updates[field]]);
  return {
    ...group,
    Fields: group.Fields?.map((field) => (field.Name === 'Count' ? annotatedCount(field) : field)) ?? null,
    Tasks: group.Tasks?.map((task) => annotatedTask(task, group, updates)) ?? null,
    Updates: counts.length === 0 ? null : Object.fromEntries(counts),
  };
}

function annotatedCount(field: FieldDiff): FieldDiff {
  const change = Number(field.New) - Number(field.Old);
  return change === 0 ? field : { ...field, Annotations: [change > 0 ? 'forces create' : 'forces destroy'] };
}

function annotatedTask(task: TaskDiff, group: TaskGroupDiff, updates: Readonly<DesiredUpdates>): TaskDiff {
  if (task.Type === 'None') return task;
  const forces = (what: string): TaskDiff => ({ ...task, Annotations: [`forces ${what}`] });
  if (group.Type === 'Added') return forces('create');
  if (group.Type === 'Deleted') return forces('destroy');
  if (updates.DestructiveUpdate > 0) return forces('create/destroy update');
  return updates.InPlaceUpdate > 0 ? forces('in-place update') : task;
}

/** The region's state as it would be after registering a job. */
class PlannedView extends SchedulingStateView {
  readonly #planned: Job;

  constructor(reader: StateReader, planned: Job) {
    super(reader);
    this.#planned = planned;
  }

  override job(namespace: string, id: string): Job | undefined {
    return this.#isPlanned(namespace, id) ? this.#planned : super.job(namespace, id);
  }

  override jobVersion(namespace: string, id: string, jobModifyIndex: number): Job | undefined {
    const isPlanned = this.#isPlanned(namespace, id) && jobModifyIndex === this.#planned.jobModifyIndex;
    return isPlanned ? this.#planned : super.jobVersion(namespace, id, jobModifyIndex);
  }

  #isPlanned(namespace: string, id: string): boolean {
    return namespace === this.#planned.namespace && id === this.#planned.id;
  }
}

/** Records a scheduler's plans and reports them as successful without writing anything. */
class RecordingPlanner implements Planner {
  readonly state: SchedulingState;
  readonly drafts: DraftPlan[] = [];
  readonly created: Evaluation[] = [];
  /** The evaluation as the scheduler left it. */
  evaluation: Evaluation;

  constructor(state: SchedulingState, evaluation: Evaluation) {
    this.state = state;
    this.evaluation = evaluation;
  }

  async submitPlan(draft: DraftPlan): Promise<PlanOutcome> {
    this.drafts.push(draft);
    const { nodeUpdate, nodeAllocation } = draft;
    const result = { nodeUpdate, nodeAllocation, rejectedNodes: [], refreshIndex: 0, allocIndex: this.state.index + 1 };
    return { result, newState: undefined };
  }

  async updateEval(evaluation: Evaluation): Promise<void> {
    this.evaluation = evaluation;
  }

  async createEval(evaluation: Evaluation): Promise<void> {
    this.created.push(evaluation);
  }

  async reblockEval(evaluation: Evaluation): Promise<void> {
    this.evaluation = evaluation;
  }
}
