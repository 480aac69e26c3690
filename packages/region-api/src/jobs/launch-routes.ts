import { bytes, integer, text, textMap, wireSchema } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { apiError, inNamespace, json, jsonBody } from '@steppe/http';
import { accepted, called, INTEGER, named, NAMESPACE, objectOf, TEXT } from '@steppe/http/schema';
import type { DispatchRequest, JobDispatches, PeriodicJobs } from '@steppe/region';
import { asAuthor, withVolumeRights } from './job-author.js';
import { jobRoute, keyOf } from './job-route.js';

export interface LaunchRoutesDeps {
  readonly periodic: () => PeriodicJobs;
  readonly dispatches: () => JobDispatches;
}

const DISPATCH_WIRE = wireSchema({
  jobId: text('JobID'),
  payload: bytes('Payload'),
  meta: textMap('Meta'),
  idPrefix: text('IdPrefixTemplate'),
  priority: integer('Priority'),
});

const DISPATCH_REQUEST = accepted(DISPATCH_WIRE, called('JobDispatchRequest'));
const DISPATCH = {
  ...NAMESPACE,
  idempotency_token: { ...TEXT, description: 'A second request with the same text launches nothing.' },
};

const FORCED = named('PeriodicForceResponse', objectOf({ EvalCreateIndex: INTEGER, EvalID: TEXT, Index: INTEGER }));
const DISPATCHED = named(
  'JobDispatchResponse',
  objectOf({
    DispatchedJobID: TEXT,
    EvalCreateIndex: INTEGER,
    EvalID: TEXT,
    Index: INTEGER,
    JobCreateIndex: INTEGER,
  }),
);

/** Launches of periodic and parameterized jobs by request. */
export class LaunchRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: LaunchRoutesDeps;

  constructor(deps: LaunchRoutesDeps) {
    this.#deps = deps;
    const methods = ['PUT', 'POST'] as const;
    this.routes = [
      jobRoute({
        methods,
        path: '/v1/job/:id+/periodic/force',
        summary: 'Launch a periodic job now.',
        describes: { query: NAMESPACE, reply: FORCED },
        acl: withVolumeRights(inNamespace('dispatch-job', 'submit-job', 'force-periodic-job')),
        handle: async (request) => {
          const { evalId, evalCreateIndex, index } = await asAuthor(request, (author) =>
            deps.periodic().force(keyOf(request), author),
          );
          return written({ EvalID: evalId, EvalCreateIndex: evalCreateIndex }, index);
        },
      }),
      jobRoute({
        methods,
        path: '/v1/job/:id+/dispatch',
        summary: 'Run a parameterized job with a payload and metadata.',
        describes: { query: DISPATCH, body: DISPATCH_REQUEST, reply: DISPATCHED },
        acl: withVolumeRights(inNamespace('dispatch-job')),
        handle: async (request) => {
          const { jobId, payload = '', ...rest } = DISPATCH_WIRE.decode(jsonBody(await request.body()), 'Request');
          if (jobId !== '' && jobId !== request.path['id'])
            throw apiError('JOB_REQUEST_INVALID', 'Job ID does not match');
          return this.#dispatch(request, { ...rest, payload });
        },
      }),
      jobRoute({
        methods,
        path: '/v1/job/:id+/dispatch/payload',
        summary: 'Run a parameterized job with the body of the request as its payload.',
        describes: {
          query: DISPATCH,
          body: { media: 'application/octet-stream' },
          bodyIsOptional: true,
          reply: DISPATCHED,
        },
        acl: withVolumeRights(inNamespace('dispatch-job')),
        handle: async (request) => {
          const payload = (await request.body()).toString('base64');
          return this.#dispatch(request, { payload, meta: {}, idPrefix: '', priority: 0 });
        },
      }),
    ];
  }

  async #dispatch(request: ApiRequest, given: Omit<DispatchRequest, 'idempotencyToken'>): Promise<Reply> {
    const idempotencyToken = request.query.get('idempotency_token');
    const { jobId, evalId, evalCreateIndex, jobCreateIndex, index } = await asAuthor(request, (author) =>
      this.#deps.dispatches().dispatch(keyOf(request), { ...given, idempotencyToken }, author),
    );
    return written(
      { DispatchedJobID: jobId, EvalID: evalId, EvalCreateIndex: evalCreateIndex, JobCreateIndex: jobCreateIndex },
      index,
    );
  }
}

const written = (fields: object, index: number): Reply =>
  json({ ...fields, Index: index }, { 'X-Nomad-Index': `${index}` });
