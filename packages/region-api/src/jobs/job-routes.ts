import type { Allocation, Evaluation, Job } from '@steppe/domain';
import { EVALUATION_WIRE, JOB_SUBMISSION_WIRE, JOB_WIRE, parseGoBool } from '@steppe/domain';
import type { AclRule, ApiRequest, HttpRouteContribution } from '@steppe/http';
import { anyOf, flagParameter, inNamespace, json, namespaceOf } from '@steppe/http';
import { ALL, FLAG, INTEGER, listOf, NAMESPACE, written } from '@steppe/http/schema';
import type { JobRegistry, StateReads } from '@steppe/region';
import { allocationsOfJob, evaluationsOfJob, jobSummary, readJob } from '@steppe/region';
import type { StateSnapshot } from '@steppe/state';
import {
  ALLOCATIONS,
  EVALUATIONS,
  JOB_SUBMISSIONS,
  jobKey,
  JOBS,
  jobVersionKey,
  SCALING_EVENTS,
  SERVICES,
} from '@steppe/state';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import { ALLOCATION_STUB } from '../allocations/schemas.js';
import { EVALUATION } from '../evaluations/schemas.js';
import { SERVICE } from '../services/schemas.js';
import { encodeServicesOfJob } from '../services/service-routes.js';
import type { StateRead } from '../shared/cluster-view.js';
import { readHeaders } from '../shared/read-headers.js';
import { readAround, readTables } from '../shared/scheduling-reads.js';
import { jobError } from './errors.js';
import { asAuthor, withVolumeRights } from './job-author.js';
import { jobDeploymentRoutes } from './job-deployment-routes.js';
import {
  decodeEvaluate,
  decodeRevert,
  decodeScale,
  EVALUATE_REQUEST,
  integerParameter,
  REVERT_REQUEST,
  SCALE_REQUEST,
  submissionVersion,
} from './job-requests.js';
import { jobIn, jobRoute, keyOf } from './job-route.js';
import { scaleStatus } from './job-scale-status.js';
import { jobWritten } from './job-shapes.js';
import { jobVersionRoutes } from './job-version-routes.js';
import { JOB_ACTION, JOB_SCALE, JOB_SOURCE, JOB_SUMMARY, JOB_WRITTEN } from './schemas.js';

export interface JobRoutesDeps {
  readonly reads: () => StateReads;
  readonly jobs: () => JobRegistry;
}

const READ_JOB = inNamespace('read-job');
const REVERT = withVolumeRights(inNamespace('submit-job', 'revert-job'));
const EVALUATE = inNamespace('submit-job', 'evaluate-job');
const SCALE = withVolumeRights(inNamespace('scale-job', 'submit-job'));
const SCALE_STATUS = inNamespace('read-job', 'read-job-scaling');
/** Purging a job requires stronger permissions than stopping it. */
const DEREGISTER: AclRule = {
  requires: [
    {
      label: 'NsOpAnyOf(namespace, submit-job, purge-job, without purge also deregister-job)',
      of: ({ query }) => {
        const isPurge = parseGoBool(query.get('purge')) === true;
        return anyOf(namespaceOf(query), ['submit-job', 'purge-job', ...(isPurge ? [] : ['deregister-job'])]);
      },
    },
  ],
  tokenErrors: 'plain',
};

/** `/v1/job/:id` and the paths below it. Ids may contain slashes, percent-encoded or not. */
export class JobRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: JobRoutesDeps;

  constructor(deps: JobRoutesDeps) {
    this.#deps = deps;
    this.routes = [
      jobRoute({
        path: '/v1/job/:id+',
        methods: ['GET'],
        summary: 'Read a job.',
        describes: { query: NAMESPACE, blocks: true, reply: written(JOB_WIRE) },
        acl: READ_JOB,
        handle: async (request) => {
          const read = await this.#around(request);
          return json(JOB_WIRE.encode(jobIn(read.value, request)), readHeaders(read));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+',
        methods: ['DELETE'],
        summary: 'Stop or purge a job.',
        describes: {
          query: { ...NAMESPACE, purge: FLAG, eval_priority: INTEGER, no_shutdown_delay: FLAG },
          reply: JOB_WRITTEN,
        },
        acl: DEREGISTER,
        handle: async (request) => {
          const { query } = request;
          const options = {
            purge: flagParameter(query, 'purge'),
            evalPriority: integerParameter(query, 'eval_priority'),
            noShutdownDelay: flagParameter(query, 'no_shutdown_delay'),
          };
          const write = await deps.jobs().deregister(keyOf(request), options);
          // Nomad: also names the index if the job has no evaluations, because it is only launched.
          return jobWritten({ ...write, evalCreateIndex: write.evalCreateIndex || write.jobModifyIndex });
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/allocations',
        methods: ['GET'],
        summary: 'List the allocations of a job.',
        describes: { query: { ...NAMESPACE, ...ALL }, blocks: true, reply: listOf(ALLOCATION_STUB) },
        acl: READ_JOB,
        handle: async (request) => {
          const all = flagParameter(request.query, 'all');
          const read = await readTables(deps.reads(), request, [ALLOCATIONS]);
          const key = keyOf(request);
          const job = readJob(read.value, key);
          const allocations = inOrder(allocationsOfJob(read.value, key));
          // Allocations of an earlier job with the same id have an older job index.
          const own = all || job === undefined ? allocations : allocations.filter((each) => isOf(each, job));
          const options = { taskStates: true, resources: false };
          return json(
            own.map((each) => encodeAllocationStub(each, options)),
            readHeaders(read),
          );
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/evaluations',
        methods: ['GET'],
        summary: 'List the evaluations of a job.',
        describes: { query: NAMESPACE, blocks: true, reply: listOf(EVALUATION) },
        acl: READ_JOB,
        handle: async (request) => {
          const read = await readTables(deps.reads(), request, [EVALUATIONS]);
          const evaluations = inOrder(evaluationsOfJob(read.value, keyOf(request)));
          return json(
            evaluations.map((each) => EVALUATION_WIRE.encodeSparse(each)),
            readHeaders(read),
          );
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/summary',
        methods: ['GET'],
        summary: 'Count the allocations of a job by group and status.',
        describes: { query: NAMESPACE, blocks: true, reply: JOB_SUMMARY },
        acl: READ_JOB,
        handle: async (request) => {
          const read = await readTables(deps.reads(), request, [JOBS, ALLOCATIONS, EVALUATIONS]);
          return json(jobSummary(read.value, jobIn(read.value, request), read.index), readHeaders(read));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/submission',
        methods: ['GET'],
        summary: 'Read the source of a job version.',
        describes: {
          query: { ...NAMESPACE, version: { type: 'integer', minimum: 0 } },
          blocks: true,
          reply: JOB_SOURCE,
        },
        acl: READ_JOB,
        handle: async (request) => {
          const version = submissionVersion(request.query);
          const key = keyOf(request);
          const read = await readAround(deps.reads(), request, {
            table: JOB_SUBMISSIONS,
            key: jobVersionKey(key, version),
          });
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
      }),
      jobRoute({
        path: '/v1/job/:id+/services',
        methods: ['GET'],
        summary: 'List the instances of the services of a job.',
        describes: { query: NAMESPACE, blocks: true, reply: listOf(SERVICE) },
        acl: READ_JOB,
        handle: async (request) => {
          const read = await readTables(deps.reads(), request, [SERVICES]);
          return json(encodeServicesOfJob(read.value, jobIn(read.value, request)), readHeaders(read));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/actions',
        methods: ['GET'],
        summary: 'List the actions of the tasks of a job.',
        describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_ACTION) },
        acl: READ_JOB,
        handle: async (request) => {
          const read = await this.#around(request);
          return json(actionsOf(jobIn(read.value, request)), readHeaders(read));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/evaluate',
        methods: ['PUT', 'POST'],
        summary: 'Create a new evaluation for a job.',
        describes: { query: NAMESPACE, body: EVALUATE_REQUEST, bodyIsOptional: true, reply: JOB_WRITTEN },
        acl: EVALUATE,
        handle: async (request) => {
          const key = keyOf(request);
          return jobWritten(await deps.jobs().evaluate(key, decodeEvaluate(await request.body(), key.id)));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/revert',
        methods: ['PUT', 'POST'],
        summary: 'Revert a job to an older version.',
        describes: { query: NAMESPACE, body: REVERT_REQUEST, reply: JOB_WRITTEN },
        acl: REVERT,
        handle: async (request) => {
          const key = keyOf(request);
          const options = decodeRevert(await request.body(), key.id);
          return jobWritten(await asAuthor(request, (author) => deps.jobs().revert(key, { ...options, ...author })));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/scale',
        methods: ['PUT', 'POST'],
        summary: 'Change the count of a group.',
        describes: { query: NAMESPACE, body: SCALE_REQUEST, reply: JOB_WRITTEN },
        acl: SCALE,
        handle: async (request) => {
          const key = keyOf(request);
          const options = decodeScale(await request.body(), key);
          return jobWritten(await asAuthor(request, (author) => deps.jobs().scale(key, { ...options, ...author })));
        },
      }),
      jobRoute({
        path: '/v1/job/:id+/scale',
        methods: ['GET'],
        summary: 'Read the desired and actual counts of the groups of a job, and their scaling events.',
        describes: { query: NAMESPACE, blocks: true, reply: JOB_SCALE },
        acl: SCALE_STATUS,
        handle: async (request) => {
          const read = await readTables(deps.reads(), request, [JOBS, ALLOCATIONS, SCALING_EVENTS]);
          return json(scaleStatus(read.value, jobIn(read.value, request)), readHeaders(read));
        },
      }),
      ...jobVersionRoutes(deps),
      ...jobDeploymentRoutes(deps.reads),
    ];
  }

  #around(request: ApiRequest): Promise<StateRead<StateSnapshot>> {
    return readAround(this.#deps.reads(), request, { table: JOBS, key: jobKey(keyOf(request)) });
  }
}

const inOrder = <T extends Allocation | Evaluation>(rows: Iterable<T>): readonly T[] =>
  [...rows].toSorted((a, b) => a.createIndex - b.createIndex);

const actionsOf = ({ taskGroups }: Job) =>
  taskGroups.flatMap((group) =>
    group.tasks.flatMap((task) =>
      task.actions.map(({ name, command, args }) => ({
        Name: name,
        Command: command,
        Args: args.length === 0 ? null : args,
        TaskName: task.name,
        TaskGroupName: group.name,
      })),
    ),
  );

const isOf = ({ jobModifyIndex }: Allocation, { createIndex }: Job): boolean => jobModifyIndex >= createIndex;
