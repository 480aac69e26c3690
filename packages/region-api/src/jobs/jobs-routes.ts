import type { Job } from '@steppe/domain';
import { JOB_WIRE } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { decidedLater, defineRoute, flagParameter, inNamespace, LEADER_OF_REGION, namespaceOf } from '@steppe/http';
import { FLAG, listOf, NAMESPACE } from '@steppe/http/schema';
import type { JobRegistry, StateReads } from '@steppe/region';
import { jobOfRow } from '@steppe/region';
import { ALLOCATIONS, EVALUATIONS, JOB_CHILDREN, JOB_VERSIONS, JOBS, readList } from '@steppe/state';
import { listQuery } from '../shared/read-options.js';
import { TableList } from '../shared/table-list.js';
import { allowedJob } from './allowed-job.js';
import { asAuthor, VOLUME_RIGHTS } from './job-author.js';
import { demandJobId } from './job-requests.js';
import { jobStub, jobWritten } from './job-shapes.js';
import { JOB_COUNT, JOB_STUB, JOB_WRITTEN, REGISTER_REQUEST } from './schemas.js';

export interface JobsRoutesDeps {
  readonly reads: () => StateReads;
  readonly jobs: () => JobRegistry;
}

/** A caller needs one of these capabilities to register a job. */
const REGISTER_RIGHTS = ['submit-job', 'register-job'];
const REGISTER = decidedLater(`NsOpAnyOf(namespace of the job, submit-job, register-job), ${VOLUME_RIGHTS}`);

/** `/v1/jobs`, `/v1/jobs/counts`, and writes to `/v1/job/:id`: lists, counts and registers jobs. */
export class JobsRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: JobsRoutesDeps;
  readonly #list: TableList;
  readonly #counts: TableList;

  constructor(deps: JobsRoutesDeps) {
    this.#deps = deps;
    this.#list = new TableList(
      { waitsFor: [JOBS, ALLOCATIONS, EVALUATIONS], alsoReads: [JOB_VERSIONS, JOB_CHILDREN], operation: 'list-jobs' },
      deps,
    );
    this.#counts = new TableList({ waitsFor: [JOBS], operation: 'list-jobs' }, deps);
    this.routes = [
      defineRoute({
        path: '/v1/jobs',
        methods: ['GET'],
        summary: 'List jobs.',
        describes: { query: { ...NAMESPACE, meta: FLAG }, blocks: true, isPaged: true, reply: listOf(JOB_STUB) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: inNamespace('list-jobs'),
        parameters: (query) => ({ meta: flagParameter(query, 'meta') }),
        handle: (request) => this.#listed(request, request.parameters),
      }),
      defineRoute({
        path: '/v1/jobs/counts',
        methods: ['GET'],
        summary: 'Count the jobs of each status.',
        describes: { query: NAMESPACE, blocks: true, reply: listOf(JOB_COUNT) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: inNamespace('list-jobs'),
        handle: (request) => this.#counted(request),
      }),
      defineRoute({
        path: '/v1/jobs',
        methods: ['PUT', 'POST'],
        summary: 'Register a job; requires permission in its namespace.',
        describes: { query: NAMESPACE, body: REGISTER_REQUEST, reply: JOB_WRITTEN },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: REGISTER,
        handle: (request) => this.#register(request, undefined),
      }),
      defineRoute({
        path: '/v1/job/:id+',
        methods: ['PUT', 'POST'],
        summary: 'Register the job with this id.',
        describes: { query: NAMESPACE, body: REGISTER_REQUEST, reply: JOB_WRITTEN },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: REGISTER,
        handle: (request) => this.#register(request, request.path['id']),
      }),
    ];
  }

  #listed(request: ApiRequest, { meta }: { readonly meta: boolean }): Reply | Promise<Reply> {
    return this.#list.reply(request, [meta], ({ snapshot, index, isVisible }) => {
      const { prefix, ...list } = listQuery(request.common);
      const named = namespaceOf(request.query);
      const { rows, nextToken } = readList(
        snapshot,
        JOBS,
        { ...list, prefix: named === '*' ? '' : `${named}/${prefix}` },
        {
          where: ({ namespace, id }) => isVisible(namespace) && id.startsWith(prefix ?? ''),
          view: (row, fields) => JOB_WIRE.encodeFields(jobOfRow(snapshot, row), fields),
        },
      );
      const stubs = rows.map((row) => {
        const job = jobOfRow(snapshot, row);
        return { ...jobStub(snapshot, job, index), ...(meta ? { Meta: job.meta } : {}) };
      });
      return { rows: stubs, nextToken };
    });
  }

  #counted(request: ApiRequest): Reply | Promise<Reply> {
    return this.#counts.reply(request, [], ({ snapshot, isVisible }) => {
      const counts = new Map<string, number>();
      for (const { namespace, status } of snapshot.rows(JOBS))
        if (isVisible(namespace)) counts.set(status, (counts.get(status) ?? 0) + 1);
      return { rows: [...counts].map(([Status, Count]) => ({ Status, Count })), nextToken: undefined };
    });
  }

  async #register(request: ApiRequest, id: string | undefined): Promise<Reply> {
    const check = (given: Job): void => demandJobId(given, id);
    const { job, ...options } = await allowedJob(request, { rights: REGISTER_RIGHTS, check });
    return jobWritten(await asAuthor(request, (author) => this.#deps.jobs().register(job, { ...options, ...author })));
  }
}
