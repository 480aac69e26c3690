import { NAMESPACE_WIRE } from '@steppe/domain';
import type { AclRule, ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import {
  AUTHORITATIVE,
  decidedLater,
  defineRoute,
  empty,
  json,
  jsonBody,
  LEADER_OF_REGION,
  MANAGEMENT,
} from '@steppe/http';
import { accepted, called, FILTER, listOf, PREFIX, written } from '@steppe/http/schema';
import type { Namespaces, StateReads } from '@steppe/region';
import { namespacesOf, regionError } from '@steppe/region';
import { compileFilter, NAMESPACES } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { readTables } from '../shared/scheduling-reads.js';

export interface NamespaceRoutesDeps {
  readonly reads: () => StateReads;
  readonly namespaces: () => Namespaces;
}

const READ: AclRule = {
  requires: [{ label: 'Ns(name)', of: ({ path }) => ({ check: 'Ns', namespace: path['name'] ?? '' }) }],
  tokenErrors: 'plain',
};

const GIVEN = accepted(NAMESPACE_WIRE, called('NamespaceInput', 'Name'));
const SHOWN = written(NAMESPACE_WIRE);

/** `/v1/namespaces`, `/v1/namespace` and `/v1/namespace/:name`. */
export class NamespaceRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: NamespaceRoutesDeps;

  constructor(deps: NamespaceRoutesDeps) {
    this.#deps = deps;
    this.routes = [
      defineRoute({
        path: '/v1/namespaces',
        methods: ['GET'],
        summary: 'List the namespaces in which the caller has any permission.',
        describes: { query: { ...PREFIX, ...FILTER }, blocks: true, reply: listOf(SHOWN) },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: decidedLater('of each namespace Ns(name)'),
        handle: async (request) => {
          const read = await readTables(deps.reads(), request, [NAMESPACES]);
          const acl = await request.permissions();
          const { prefix, filter } = request.common;
          const matches = filter === '' ? undefined : compileFilter(filter);
          const shown = namespacesOf(read.value)
            .filter(({ name }) => name.startsWith(prefix) && acl.allowNamespace(name))
            .map((each) => NAMESPACE_WIRE.encode(each))
            .filter((each) => matches?.matches(each) !== false);
          return json(shown, readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/namespace',
        methods: ['PUT', 'POST'],
        summary: 'Create or replace a namespace.',
        describes: { body: GIVEN },
        commonParameters: true,
        answeredBy: AUTHORITATIVE,
        acl: MANAGEMENT,
        handle: (request) => this.#upsert(request, undefined),
      }),
      defineRoute({
        path: '/v1/namespace/:name',
        methods: ['GET'],
        summary: 'Read a namespace.',
        describes: { blocks: true, reply: SHOWN },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: READ,
        handle: async (request) => {
          const read = await readTables(deps.reads(), request, [NAMESPACES]);
          const namespace = namespacesOf(read.value).find(({ name }) => name === nameOf(request));
          if (namespace === undefined) throw regionError('NAMESPACE_NOT_FOUND');
          return json(NAMESPACE_WIRE.encode(namespace), readHeaders(read));
        },
      }),
      defineRoute({
        path: '/v1/namespace/:name',
        methods: ['PUT', 'POST'],
        summary: 'Create or replace the namespace with this name.',
        describes: { body: GIVEN },
        commonParameters: true,
        answeredBy: AUTHORITATIVE,
        acl: MANAGEMENT,
        handle: (request) => this.#upsert(request, nameOf(request)),
      }),
      defineRoute({
        path: '/v1/namespace/:name',
        methods: ['DELETE'],
        summary: 'Delete a namespace; all its jobs must be dead.',
        describes: {},
        commonParameters: true,
        answeredBy: AUTHORITATIVE,
        acl: MANAGEMENT,
        handle: async (request) => done(await deps.namespaces().delete(nameOf(request))),
      }),
    ];
  }

  async #upsert(request: ApiRequest, name: string | undefined): Promise<Reply> {
    const namespace = NAMESPACE_WIRE.decode(jsonBody(await request.body()), 'Namespace');
    if (name !== undefined && namespace.name !== name) {
      throw regionError('NAMESPACE_REFUSED', 'Namespace name does not match request path');
    }
    return done(await this.#deps.namespaces().upsert(namespace));
  }
}

const nameOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['name'] ?? '';

const done = ({ index }: { readonly index: number }): Reply => empty(200, { 'X-Nomad-Index': `${index}` });
