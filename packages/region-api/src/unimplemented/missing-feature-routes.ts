import type { AnyHttpRoute, ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { apiError, defineRoute, empty, json, LEADER_OF_REGION } from '@steppe/http';
import { ANYTHING, listOf, oneOf } from '@steppe/http/schema';
import type { StateReads } from '@steppe/region';
import type { AclRouteContext } from '../acl/acl-route.js';
import { defineAclRoute, MANAGEMENT_DENIED } from '../acl/acl-route.js';
import { readHeaders } from '../shared/read-headers.js';
import { blockingReadOptions } from '../shared/read-options.js';
import { unimplementedError } from './errors.js';
import { LATER_ROUTES } from './later-routes.js';

type MissingError = 'ENTERPRISE_ONLY' | 'PAUSE_ENTERPRISE_ONLY' | 'PLUGIN_UNKNOWN';

/** Features of Nomad's Enterprise edition. */
const ENTERPRISE = [
  '/v1/operator/utilization',
  '/v1/quota',
  '/v1/quota/*',
  '/v1/quotas',
  '/v1/quota-usages',
  '/v1/recommendation',
  '/v1/recommendation/*',
  '/v1/recommendations',
  '/v1/recommendations/apply',
  '/v1/sentinel/policies',
  '/v1/sentinel/policy/*',
];

/** Lists that are always empty. */
const NONE = listOf(ANYTHING);

/** Answers for features that Steppe does not have yet, so that scripts that only look at them continue. */
export class MissingFeatureRoutes implements HttpRouteContribution {
  readonly routes: readonly AnyHttpRoute[];
  readonly #reads: () => StateReads;

  constructor(context: AclRouteContext, reads: () => StateReads) {
    this.#reads = reads;
    const common = { methods: ['GET'], commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/plugins',
        summary: 'List plugins; Steppe has none.',
        describes: { query: { type: oneOf('csi') }, blocks: true, reply: NONE },
        acl: { requires: ['PluginList'], tokenErrors: 'plain' },
        handle: (request) => this.#plugins(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/plugin/:id+',
        summary: 'Find no plugin.',
        describes: { isRefused: true },
        acl: { requires: ['PluginRead'], tokenErrors: 'plain' },
        handle: refuse('PLUGIN_UNKNOWN'),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/auth-methods',
        methods: ['GET'],
        summary: 'List auth methods; Steppe has none.',
        describes: { blocks: true, reply: NONE },
        answeredBy: LEADER_OF_REGION,
        acl: undefined,
        handle: (request) => this.#nothing(request, 1),
      }),
      defineAclRoute(context, {
        path: '/v1/acl/binding-rules',
        methods: ['GET'],
        summary: 'List binding rules; Steppe has none.',
        describes: { blocks: true, reply: NONE },
        answeredBy: LEADER_OF_REGION,
        acl: MANAGEMENT_DENIED,
        handle: (request) => this.#nothing(request, 1),
      }),
      defineRoute({
        path: '/v1/operator/license',
        methods: ['GET'],
        summary: 'Answer that there is no license.',
        describes: { status: 204 },
        acl: undefined,
        handle: () => empty(204),
      }),
      ...ENTERPRISE.map((path) =>
        defineRoute({
          path,
          methods: 'any',
          summary: 'Only in Nomad Enterprise.',
          describes: { isRefused: true },
          acl: undefined,
          handle: refuse('ENTERPRISE_ONLY'),
        }),
      ),
      defineRoute({
        path: '/v1/client/allocation/:id/pause',
        methods: 'any',
        summary: 'Only in Nomad Enterprise.',
        describes: { isRefused: true },
        cors: true,
        acl: undefined,
        handle: refuse('PAUSE_ENTERPRISE_ONLY'),
      }),
      ...LATER_ROUTES,
    ];
  }

  /** An empty list that never changes. @param index - as of Nomad's empty table */
  async #nothing(request: ApiRequest, index: 0 | 1): Promise<Reply> {
    const read = await this.#reads().read([], blockingReadOptions(request), () => ({ index, value: [] }));
    return json(read.value, readHeaders(read));
  }

  #plugins(request: ApiRequest): Reply | Promise<Reply> {
    const type = request.query.get('type');
    if (type === '') return json([]);
    if (type !== 'csi') throw apiError('OBJECT_TYPE_UNKNOWN');
    return this.#nothing(request, 0);
  }
}

const refuse = (code: MissingError) => (): never => {
  throw unimplementedError(code);
};
