import type { Allocation, Evaluation, Job, JobDiff } from '@steppe/domain';
import {
  areDriverSettingsChecked,
  EVALUATION_WIRE,
  FAILED_METRIC_WIRE,
  problemText,
  warningText,
} from '@steppe/domain/internal';
import { bytes, json, type ApiRequest, type Reply, type RouteHandlers } from '@steppe/http';
import { JSON_HEADERS, namespaceOf } from '@steppe/http/internal';
import type { JobSettings } from '@steppe/region';
import {
  examineWithRules,
  regionError,
  type ExaminedJob,
  type JobAdmissions,
  type JobParser,
  type JobPlan,
  type JobPlans,
} from '@steppe/region/internal';
import { TimeSlicer, type Clock } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { isSteppeError, JsonSnapshot } from '@steppe/values';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import { causeReader, withCausesFor } from '../evaluations/shown-causes.js';
import { PLAN_JOB, VALIDATE_JOB, type CHECK_ROUTES } from './check-contract.js';
import { resolveAdmissionCaller } from './job-author.js';
import { PARSE_BODY, PLAN_BODY, VALIDATE_BODY } from './job-requests.js';

interface CheckHandlersDeps {
  readonly settings: JobSettings;
  readonly state: StateStore;
  readonly admissions: JobAdmissions;
  readonly plans: JobPlans;
  readonly parser: JobParser;
  readonly clock: Clock;
}

const SIZE_ERRORS: ReadonlySet<string> = new Set(['JOB_TOO_LARGE', 'JOB_GROUPS_TOO_MANY', 'JOB_REQUEST_INVALID']);

export const checkHandlers = ({
  settings,
  state,
  admissions,
  plans,
  parser,
  clock,
}: CheckHandlersDeps): RouteHandlers<typeof CHECK_ROUTES> => ({
  validate: (request) =>
    validate(request, settings, async (job) =>
      examineWithRules(
        job,
        { caller: await resolveAdmissionCaller(request), callerSignal: () => request.signal },
        { settings, state, admissions },
      ),
    ),

  parse: async (request) => {
    const parse = await PARSE_BODY.read(request);
    const answer = await parser.parse(
      { ...parse, isPretty: request.query.pretty },
      request.query.get('namespace'),
      request.signal,
    );
    if ('problem' in answer) throw regionError('JOB_PARSE_FAILED', answer.problem);
    return bytes(answer.json, JSON_HEADERS);
  },

  plan: async (request) => {
    const { job, diff, warnings } = await PLAN_BODY.read(request);
    await PLAN_JOB.authorize(request, job.namespace);
    const plan = await plans.plan(job, {
      diff,
      signal: request.signal,
      caller: await resolveAdmissionCaller(request),
      callerSignal: () => request.signal,
    });
    const encoded = plan.diff && (await encodeDiff(plan.diff, new TimeSlicer(clock)));
    const reader = causeReader(request, await request.permissions());
    const evaluation = withCausesFor(reader, plan.evaluation);
    const preempted = plan.preempted.filter(({ namespace }) => reader.mayReadJobs(namespace));
    const hidden = hiddenPreemptionWarnings(plan.preempted.length - preempted.length);
    return planReply({ ...plan, evaluation, preempted, warnings: [...plan.warnings, ...warnings, ...hidden] }, encoded);
  },
});

async function validate(
  request: ApiRequest,
  { driverSchemas }: JobSettings,
  examine: (job: Job) => Promise<ExaminedJob>,
): Promise<Reply> {
  try {
    const { job, warnings } = await VALIDATE_BODY.read(request);
    await VALIDATE_JOB.authorize(request, job.namespace);
    const examined = await examine(job);
    const isValidated = areDriverSettingsChecked(examined.job, driverSchemas);
    return validationReply({ ...examined, warnings: [...examined.warnings, ...warnings] }, isValidated);
  } catch (error) {
    if (!isSteppeError(error) || !SIZE_ERRORS.has(error.code)) throw error;
    // After an error status, Nomad's command line validates the job itself, and would call it valid.
    await VALIDATE_JOB.authorize(request, namespaceOf(request.query));
    return validationReply({ problems: [error.message], warnings: [] }, false);
  }
}

const validationReply = (
  { problems, warnings }: Pick<ExaminedJob, 'problems' | 'warnings'>,
  isValidated: boolean,
): Reply =>
  json({
    DriverConfigValidated: isValidated,
    ValidationErrors: problems.length === 0 ? null : problems,
    Error: problems.length === 0 ? '' : problemText(problems),
    Warnings: warningText(warnings),
  });

/** Nomad's command line shows `Wait`, which stored evaluations do not have: they wait until a point in time. */
const encodeCreated = (created: Evaluation) =>
  EVALUATION_WIRE.encodeSparse({
    ...created,
    waitMs: created.waitUntilMs === 0 ? created.waitMs : Math.max(0, created.waitUntilMs - created.createTimeMs),
  });

/** Encodes the groups of a diff in time slices, because there can be many. */
async function encodeDiff(diff: JobDiff, turns: TimeSlicer): Promise<object> {
  const groups = diff.TaskGroups?.map((group) => new JsonSnapshot(group)) ?? null;
  for (const group of groups ?? []) {
    void group.compact;
    if (turns.isOver) await turns.next();
  }
  return { ...diff, TaskGroups: groups };
}

/** Command lines print only the listed preemptions, so the plan would look harmless without a warning. */
const hiddenPreemptionWarnings = (count: number): readonly string[] =>
  count === 0 ? [] : [`Allocations that would be preempted in namespaces where you lack read-job: ${count}`];

const encodePreempted = (preempted: readonly Allocation[]): readonly object[] | null =>
  preempted.length === 0
    ? null
    : preempted.map((each) => encodeAllocationStub(each, { taskStates: false, resources: false }));

function planReply(
  { updates, preempted, evaluation, created, jobModifyIndex, index, warnings, nextLaunch }: JobPlan,
  diff: object | undefined,
): Reply {
  const failed = Object.entries(evaluation.failedTgAllocs);
  return json(
    {
      Annotations: { DesiredTGUpdates: updates, PreemptedAllocs: encodePreempted(preempted) },
      FailedTGAllocs:
        failed.length === 0
          ? null
          : Object.fromEntries(failed.map(([group, metric]) => [group, FAILED_METRIC_WIRE.encode(metric)])),
      JobModifyIndex: jobModifyIndex,
      CreatedEvals: created.length === 0 ? null : created.map(encodeCreated),
      Diff: diff ?? null,
      NextPeriodicLaunch: nextLaunch,
      Warnings: warningText(warnings),
      Index: index,
    },
    { 'X-Nomad-Index': `${index}` },
  );
}
