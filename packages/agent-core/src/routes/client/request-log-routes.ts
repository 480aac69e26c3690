import type { ClientRuntime } from '@steppe/client';
import { isIngress, REQUEST_LOG_SOCKET } from '@steppe/domain/internal';
import {
  apiError,
  bytes,
  defineRoute,
  inNamespace,
  type ApiRequest,
  type HttpRouteContribution,
  type Reply,
} from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, NAMESPACE, objectOf, orNull, TEXT } from '@steppe/http/schema';
import type { Clock } from '@steppe/runtime';
import { httpRequest } from '@steppe/runtime/http/internal';
import { errorMessage } from '@steppe/values';
import { agentError } from '../errors.js';
import { ALLOCATION_NODE, allocationTarget } from './allocation-target.js';

const LIMITS = { timeoutMs: 5_000, maxBytes: 2 ** 20 };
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
  ];
  readonly #client: () => ClientRuntime;
  readonly #clock: Clock;

  constructor(client: () => ClientRuntime, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }

  async #ask(request: ApiRequest<{ readonly id: string }>, subject: string): Promise<Reply> {
    const client = this.#client();
    const { id, ...given } = request.parameters;
    const found = client.allocations().find(({ allocation }) => allocation.id === id)?.allocation;
    if (found === undefined || !isIngress(found.namespace, found.jobId)) throw apiError('ALLOC_UNKNOWN', id);
    const app = `${namespaceOf(request.query)}/${request.path['app'] ?? ''}`;
    const path = `${subject}?${new URLSearchParams({ ...given, app }).toString()}`;
    const limits = { ...LIMITS, clock: this.#clock, signal: request.signal };
    const { status, body } = await client
      .files(id)
      .withSocket(`controller/${REQUEST_LOG_SOCKET}`, (socketPath) =>
        httpRequest({ socketPath, path, agent: false }, limits),
      )
      .catch((error: unknown) => {
        throw agentError(
          'REQUEST_LOG_UNAVAILABLE',
          `the controller of the ingress does not answer: ${errorMessage(error)}`,
        );
      });
    if (status === 200) return bytes(body, { 'Content-Type': 'application/json' });
    throw agentError(
      status === 404 ? 'REQUEST_LOG_APP_UNKNOWN' : 'REQUEST_LOG_UNAVAILABLE',
      body.toString('utf8', 0, 200),
    );
  }
}
