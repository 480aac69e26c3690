import type { Allocation, Evaluation, Job, JobDiff } from '@steppe/domain';
import {
  ALLOC_METRIC_WIRE,
  EVALUATION_WIRE,
  isSteppeError,
  JOB_WIRE,
  JsonSnapshot,
  problemText,
  warningText,
} from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import {
  anyOf,
  bytes,
  decidedLater,
  defineRoute,
  inNamespace,
  json,
  JSON_HEADERS,
  LEADER_OF_REGION,
  namespaceOf,
} from '@steppe/http';
import { accepted, NAMESPACE } from '@steppe/http/schema';
import type { ExaminedJob, JobParser, JobPlan, JobPlans, JobSettings } from '@steppe/region';
import { examineJob, regionError } from '@steppe/region';
import type { Clock } from '@steppe/runtime';
import { Turns } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import { allowedJob, largeBody } from './allowed-job.js';
import { decodeParse, demandPlannedId, PARSE_REQUEST } from './job-requests.js';
import { JOB_PLAN, JOB_VALIDATION } from './plan-schemas.js';
import { PLAN_REQUEST, REGISTER_REQUEST } from './schemas.js';

export interface JobCheckRoutesDeps {
  readonly state: () => StateStore;
  readonly plans: () => JobPlans;
  readonly parser: JobParser;
  readonly clock: Clock;
}

const PLAN_RIGHTS = ['submit-job', 'plan-job'];
const SIZE_ERRORS: ReadonlySet<string> = new Set(['JOB_TOO_LARGE', 'JOB_GROUPS_TOO_MANY', 'JOB_REQUEST_INVALID']);

/** `/v1/jobs/parse`, `/v1/validate/job` and `/v1/job/:id/plan`: check a job without registering it. */
export class JobCheckRoutes implements HttpRouteContribution {
  readonly routes;

  constructor(settings: JobSettings, { state, plans, parser, clock }: JobCheckRoutesDeps) {
    this.routes = [
      defineRoute({
        path: '/v1/validate/job',
        methods: ['PUT', 'POST'],
        summary: 'Validate a job.',
        describes: { query: NAMESPACE, body: REGISTER_REQUEST, reply: JOB_VALIDATION },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: decidedLater('NsOpAnyOf(namespace of the job, read-job)'),
        handle: (request) => validate(request, (job) => examineJob(state().snapshot(), job, settings)),
      }),
      defineRoute({
        path: '/v1/jobs/parse',
        methods: ['PUT', 'POST'],
        summary: 'Convert a job file to JSON.',
        describes: { query: NAMESPACE, body: PARSE_REQUEST, reply: accepted(JOB_WIRE) },
        commonParameters: true,
        acl: inNamespace('parse-job', 'submit-job'),
        handle: async (request) => {
          const parse = decodeParse(await largeBody(request));
          const answer = await parser.parse(
            { ...parse, isPretty: request.query.pretty },
            request.query.get('namespace'),
            request.signal,
          );
          if ('problem' in answer) throw regionError('JOB_PARSE_FAILED', answer.problem);
          return bytes(answer.json, JSON_HEADERS);
        },
      }),
      defineRoute({
        path: '/v1/job/:id+/plan',
        methods: ['PUT', 'POST'],
        summary: 'Plan the registration of a job.',
        describes: { query: NAMESPACE, body: PLAN_REQUEST, reply: JOB_PLAN },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: decidedLater('NsOpAnyOf(namespace of the job, submit-job, plan-job)'),
        handle: async (request) => {
          const check = (given: Job): void => demandPlannedId(given, request.path['id']);
          const { job, diff, warnings } = await allowedJob(request, { rights: PLAN_RIGHTS, check });
          const plan = await plans().plan(job, { diff, signal: request.signal });
          const encoded = plan.diff && (await encodedInTurns(plan.diff, new Turns(clock)));
          return planned({ ...plan, warnings: [...plan.warnings, ...warnings] }, encoded);
        },
      }),
    ];
  }
}

async function validate(request: ApiRequest, examine: (job: Job) => ExaminedJob): Promise<Reply> {
  try {
    // Nomad: its command line sends the namespace of its environment, even if the job names another one.
    const { job, warnings } = await allowedJob(request, { rights: ['read-job'], inOwnNamespace: true });
    const examined = examine(job);
    return validated({ ...examined, warnings: [...examined.warnings, ...warnings] });
  } catch (error) {
    if (!isSteppeError(error) || !SIZE_ERRORS.has(error.code)) throw error;
    // After an error status, Nomad's command line validates the job itself, and would call it valid.
    await request.demand(anyOf(namespaceOf(request.query), ['read-job']));
    return validated({ problems: [error.message], warnings: [] });
  }
}

const validated = ({ problems, warnings }: Pick<ExaminedJob, 'problems' | 'warnings'>): Reply =>
  json({
    DriverConfigValidated: true,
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

/** Encodes the groups of a diff one by one, because there can be many. */
async function encodedInTurns(diff: JobDiff, turns: Turns): Promise<object> {
  const groups = diff.TaskGroups?.map((group) => new JsonSnapshot(group)) ?? null;
  for (const group of groups ?? []) {
    void group.compact;
    if (turns.isOver) await turns.next();
  }
  return { ...diff, TaskGroups: groups };
}

const preemptedStubs = (preempted: readonly Allocation[]): readonly object[] | null =>
  preempted.length === 0
    ? null
    : preempted.map((each) => encodeAllocationStub(each, { taskStates: false, resources: false }));

function planned(
  { updates, preempted, evaluation, created, jobModifyIndex, index, warnings, nextLaunch }: JobPlan,
  diff: object | undefined,
): Reply {
  const failed = Object.entries(evaluation.failedTgAllocs);
  return json(
    {
      Annotations: { DesiredTGUpdates: updates, PreemptedAllocs: preemptedStubs(preempted) },
      FailedTGAllocs:
        failed.length === 0
          ? null
          : Object.fromEntries(failed.map(([group, metric]) => [group, ALLOC_METRIC_WIRE.encode(metric)])),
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
