import { JOB_SUBMISSION_WIRE, JOB_WIRE, SCALING_EVENT_WIRE, type Allocation, type Job } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { json, type RouteHandlers } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { readJob, type JobRegistry } from '@steppe/region';
import {
  allocationsOfJob,
  currentCausesIndex,
  evaluationsOfJob,
  jobSummary,
  scalingEvents,
  type StateReads,
} from '@steppe/region/internal';
import { REQUEST_SLICER, type Steps } from '@steppe/runtime/internal';
import { EVALUATIONS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, JOB_SUBMISSIONS, jobVersionKey, SERVICE_INSTANCES } from '@steppe/state/internal';
import { allocationStubView } from '../allocations/allocation-shapes.js';
import { causeReader, encodeEvaluationFor } from '../evaluations/shown-causes.js';
import { servicesOfJob } from '../services/instances.js';
import { jsonList } from '../shared/list-reply.js';
import { oldestFirst, shownAs } from '../shared/listing.js';
import { isPaged, optionalPage } from '../shared/optional-pages.js';
import { readHeaders } from '../shared/read-headers.js';
import { RowLists } from '../shared/row-lists.js';
import { readRows } from '../shared/scheduling-reads.js';
import { ofJob } from '../shared/watch-targets.js';
import { jobError } from './errors.js';
import { resolveAdmissionCaller, writeAsAuthor } from './job-author.js';
import type { JOB_ROUTES } from './job-contract.js';
import { jobIn } from './job-in-path.js';
import { EVALUATE_BODY, integerParameter, keyOf, REVERT_BODY, SCALE_BODY, submissionVersion } from './job-requests.js';
import { jobWritten } from './job-shapes.js';
import { jobRow, rowsOfJob, scaleStatusTargets, summaryTargets } from './job-targets.js';
import { encodeJobAction } from './schemas.js';

interface JobHandlersDeps {
  readonly reads: StateReads;
  readonly jobs: JobRegistry;
}

/** Counts of a group's non-terminal allocations, excluding canaries. The names are the API's. */
interface LiveCounts {
  Placed: number;
  Running: number;
  Healthy: number;
  Unhealthy: number;
}

export const jobHandlers = (
  { reads, jobs }: JobHandlersDeps,
  lists = new RowLists(),
): RouteHandlers<typeof JOB_ROUTES> => ({
  read: async (request) => {
    const read = await readRows(reads, request, [jobRow(keyOf(request))]);
    return json(JOB_WIRE.encode(jobIn(read.value, request)), readHeaders(read));
  },

  deregister: async (request) => {
    const { query } = request;
    const options = {
      purge: flagParameter(query, 'purge'),
      evalPriority: integerParameter(query, 'eval_priority'),
      noShutdownDelay: flagParameter(query, 'no_shutdown_delay'),
    };
    const write = await jobs.deregister(keyOf(request), options);
    // Nomad: sets this index even for periodic and parameterized jobs, which get no evaluation.
    return jobWritten({ ...write, evalCreateIndex: write.evalCreateIndex || write.jobModifyIndex });
  },

  allocations: async (request) => {
    const all = flagParameter(request.query, 'all');
    const key = keyOf(request);
    const read = await readRows(reads, request, rowsOfJob({ table: ALLOCATIONS }, key));
    return lists.reply(request, { read, parameters: ['allocations', key.namespace, key.id, all] }, () => {
      const job = readJob(read.value, key);
      // Allocations of an earlier job with the same id have an older job modify index.
      const isOwn = (each: Allocation): boolean => all || job === undefined || belongsTo(each, job);
      const own = oldestFirst(allocationsOfJob(read.value, key), isOwn);
      return shownAs(own, allocationStubView({ taskStates: true, resources: false }));
    });
  },

  evaluations: async (request) => {
    const key = keyOf(request);
    const read = await readRows(reads, request, [ofJob({ table: EVALUATIONS }, key)]);
    const acl = await request.permissions();
    const reader = causeReader(request, acl);
    const parameters = [
      'evaluations',
      key.namespace,
      key.id,
      acl,
      currentCausesIndex(read.value, key),
      isPaged(request),
    ];
    return lists.reply(request, { read, parameters }, () =>
      shownAs(optionalPage(request, oldestFirst(evaluationsOfJob(read.value, key))), (each) =>
        encodeEvaluationFor(reader, each, read.value),
      ),
    );
  },

  summary: async (request) => {
    const read = await readRows(reads, request, summaryTargets(keyOf(request)));
    return json(jobSummary(read.value, jobIn(read.value, request), read.index), readHeaders(read));
  },

  submission: async (request) => {
    const version = submissionVersion(request.query);
    const key = keyOf(request);
    const read = await readRows(reads, request, [{ table: JOB_SUBMISSIONS, key: jobVersionKey(key, version) }]);
    const submission = read.value.get(JOB_SUBMISSIONS, jobVersionKey(key, version));
    if (submission === undefined) throw jobError('JOB_SOURCE_UNKNOWN');
    return json(
      {
        ...JOB_SUBMISSION_WIRE.encode(submission),
        Namespace: key.namespace,
        JobID: key.id,
        Version: version,
        JobModifyIndex: submission.modifyIndex,
      },
      readHeaders(read),
    );
  },

  services: async (request) => {
    const read = await readRows(reads, request, rowsOfJob({ table: SERVICE_INSTANCES }, keyOf(request)));
    return jsonList(request, read, servicesOfJob(read.value, jobIn(read.value, request)));
  },

  actions: async (request) => {
    const read = await readRows(reads, request, [jobRow(keyOf(request))]);
    return json(actionsOf(jobIn(read.value, request)), readHeaders(read));
  },

  evaluate: async (request) => {
    const key = keyOf(request);
    const options = await EVALUATE_BODY.read(request);
    const author = { caller: await resolveAdmissionCaller(request), callerSignal: () => request.signal };
    return jobWritten(await jobs.evaluate(key, { ...options, ...author }));
  },

  revert: async (request) => {
    const key = keyOf(request);
    const options = await REVERT_BODY.read(request);
    return jobWritten(await writeAsAuthor(request, (author) => jobs.revert(key, { ...options, ...author })));
  },

  scale: async (request) => {
    const key = keyOf(request);
    const options = await SCALE_BODY.read(request);
    return jobWritten(await writeAsAuthor(request, (author) => jobs.scale(key, { ...options, ...author })));
  },

  scaleStatus: async (request) => {
    const read = await readRows(reads, request, scaleStatusTargets(keyOf(request)));
    const status = await REQUEST_SLICER.run(scaleStatus(read.value, jobIn(read.value, request)), request);
    return json(status, readHeaders(read));
  },
});

const actionsOf = ({ taskGroups }: Job) =>
  taskGroups.flatMap((group) =>
    group.tasks.flatMap((task) => task.actions.map((action) => encodeJobAction({ group, task, action }))),
  );

const belongsTo = ({ jobModifyIndex }: Allocation, { createIndex }: Job): boolean => jobModifyIndex >= createIndex;

/** The desired and actual counts of a job's groups, for `GET /v1/job/:id/scale`. */
function* scaleStatus(reader: StateReader, job: Job): Steps<object> {
  const counts = yield* liveCounts(reader, job);
  return {
    JobID: job.id,
    Namespace: job.namespace,
    JobCreateIndex: job.createIndex,
    JobModifyIndex: job.modifyIndex,
    JobStopped: job.stop,
    TaskGroups: Object.fromEntries(
      job.taskGroups.map(({ name, count }) => {
        const events = scalingEvents(reader, job, name).map((event) => SCALING_EVENT_WIRE.encode(event));
        const Events = events.length === 0 ? null : events;
        return [name, { Desired: count ?? 1, ...(counts.get(name) ?? zeroCounts()), Events }];
      }),
    ),
  };
}

const zeroCounts = (): LiveCounts => ({ Placed: 0, Running: 0, Healthy: 0, Unhealthy: 0 });

function* liveCounts(reader: StateReader, job: Job): Steps<ReadonlyMap<string, LiveCounts>> {
  const groups = new Map<string, LiveCounts>();
  for (const allocation of allocationsOfJob(reader, job)) {
    yield;
    const { taskGroup, clientStatus, deploymentStatus } = allocation;
    if (isTerminalAllocation(allocation) || deploymentStatus?.canary === true) continue;
    const group = groups.get(taskGroup) ?? zeroCounts();
    groups.set(taskGroup, group);
    group.Placed += 1;
    if (clientStatus === 'running') group.Running += 1;
    if (deploymentStatus?.healthy === true) group.Healthy += 1;
    if (deploymentStatus?.healthy === false) group.Unhealthy += 1;
  }
  return groups;
}
