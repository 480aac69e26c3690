import type { ClientRuntime } from '@steppe/client';
import { decodeJson } from '@steppe/domain/decoding/internal';
import { FAILING_APPS_SOCKET, isIngress, REQUEST_LOG_SOCKET } from '@steppe/domain/internal';
import {
  apiError,
  bytes,
  defineRoute,
  inNamespace,
  json,
  type ApiRequest,
  type HttpRouteContribution,
  type Reply,
} from '@steppe/http';
import { inRequestedNamespace, namespaceOf, namespacePermission } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, NAMESPACE, objectOf, orNull, TEXT } from '@steppe/http/schema';
import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { errorMessage } from '@steppe/values';
import * as v from 'valibot';
import { agentError } from '../errors.js';
import { ALLOCATION_NODE, allocationTarget } from './allocation-target.js';

const LIMITS = { timeoutMs: 5_000, maxBytes: 8 * 2 ** 20 };
const NUMBER = { type: 'number' };
const LINE = objectOf({
  DurationMs: NUMBER,
  Host: TEXT,
  Method: TEXT,
  Path: TEXT,
  Status: INTEGER,
  TimeMs: { ...INTEGER, description: 'When the response ended, in Unix milliseconds.' },
});
const LINES = objectOf({
  Cursor: TEXT,
  Lines: listOf(LINE),
  MissedMs: { ...INTEGER, description: 'When the ingress may last have missed requests, or 0.' },
  Skipped: { ...INTEGER, description: 'The requests between `after` and the first line.' },
  StartedMs: { ...INTEGER, description: 'When the log began.' },
});
const TRAFFIC = objectOf({
  Failures: { ...INTEGER, description: 'The requests with a status from 500.' },
  IsComplete: { ...FLAG, description: 'Otherwise the ingress may have missed requests.' },
  MedianMs: orNull(NUMBER),
  P95Ms: orNull(NUMBER),
  Requests: INTEGER,
  Seconds: { ...INTEGER, description: 'The period that the figures cover.' },
});

const FAILING_APP = named(
  'FailingApp',
  objectOf({
    App: TEXT,
    Failures: { ...INTEGER, description: 'The requests with a status from 500.' },
    Namespace: TEXT,
    Requests: INTEGER,
    Seconds: { ...INTEGER, description: 'The period that the figures cover.' },
  }),
);
const OF_NAMESPACES = v.array(v.looseObject({ Namespace: v.string() }));
const READ_JOBS = namespacePermission('namespace', 'read-job');

const COMMON = {
  methods: ['GET'],
  commonParameters: true,
  confidential: true,
  answeredBy: ALLOCATION_NODE,
} as const;

/** What the controller of the ingress knows of an app's requests. The rights are those in the namespace of the app. */
export class RequestLogRoutes implements HttpRouteContribution {
  readonly routes = [
    defineRoute({
      ...COMMON,
      path: '/v1/steppe/client/ingress/:id/requests/:app',
      summary: 'Read the last requests of an app from an allocation of the ingress.',
      describes: {
        query: {
          ...NAMESPACE,
          after: { ...TEXT, description: 'The `Cursor` of an earlier reply.' },
          limit: { ...INTEGER, description: 'The number of lines, from the end. Default: all.' },
        },
        reply: named('AppRequests', LINES),
      },
      acl: inNamespace('read-fs', 'read-logs'),
      parameters: (query, path) => {
        const limit = query.get('limit');
        if (!/^\d{0,15}$/.test(limit)) throw agentError('REQUEST_LOG_LIMIT_INVALID', limit);
        return { ...allocationTarget(path), after: query.get('after').slice(0, 100), limit };
      },
      handle: (request) => this.#ask(request, '/lines'),
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/steppe/client/ingress/:id/traffic/:app',
      summary: 'Read the recent requests, failures and latency of an app from an allocation of the ingress.',
      describes: { query: NAMESPACE, reply: named('AppTraffic', TRAFFIC) },
      acl: inNamespace('read-job'),
      parameters: (_query, path) => allocationTarget(path),
      handle: (request) => this.#ask(request, '/traffic'),
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/steppe/client/ingress/:id/failing-apps',
      summary: 'List the apps whose visitors get errors, from an allocation of the ingress.',
      describes: { query: NAMESPACE, reply: listOf(FAILING_APP) },
      acl: inRequestedNamespace(READ_JOBS),
      parameters: (_query, path) => allocationTarget(path),
      handle: (request) => this.#listFailing(request),
    }),
  ];
  readonly #client: () => ClientRuntime;
  readonly #clock: Clock;

  constructor(client: () => ClientRuntime, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  async #ask(request: ApiRequest<{ readonly id: string }>, subject: string): Promise<Reply> {
    const { id: _, ...given } = request.parameters;
    const app = `${namespaceOf(request.query)}/${request.path['app'] ?? ''}`;
    const path = `${subject}?${new URLSearchParams({ ...given, app }).toString()}`;
    return bytes(await this.#askController(request, REQUEST_LOG_SOCKET, path), { 'Content-Type': 'application/json' });
  }

  async #listFailing(request: ApiRequest<{ readonly id: string }>): Promise<Reply> {
    const body = await this.#askController(request, FAILING_APPS_SOCKET, '/');
    const apps = decodeJson(OF_NAMESPACES, String(body), { subject: 'the reply of the controller' });
    const requested = namespaceOf(request.query);
    const mayRead = READ_JOBS.predicate(request, await request.permissions());
    return json(apps.filter(({ Namespace }) => (requested === '*' ? mayRead(Namespace) : Namespace === requested)));
  }

  async #askController(request: ApiRequest<{ readonly id: string }>, socket: string, path: string): Promise<Buffer> {
    const client = this.#client();
    const { id } = request.parameters;
    const found = client.allocations().find(({ allocation }) => allocation.id === id)?.allocation;
    if (found === undefined || !isIngress(found.namespace, found.jobId)) throw apiError('ALLOC_UNKNOWN', id);
    const limits = { ...LIMITS, clock: this.#clock, signal: request.signal };
    const { status, body } = await client
      .files(id)
      .withSocket(`controller/${socket}`, (socketPath) => httpRequest({ socketPath, path, agent: false }, limits))
      .catch((error: unknown) => {
        throw agentError(
          'REQUEST_LOG_UNAVAILABLE',
          `the controller of the ingress does not answer: ${errorMessage(error)}`,
        );
      });
    if (status === 200) return body;
    throw agentError(
      status === 404 ? 'REQUEST_LOG_APP_UNKNOWN' : 'REQUEST_LOG_UNAVAILABLE',
      body.toString('utf8', 0, 200),
    );
  }
}
