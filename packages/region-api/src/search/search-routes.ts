import { DEFAULT_NAMESPACE, text, wireSchema } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { decidedLater, defineRoute, json, jsonBody, LEADER_OF_REGION } from '@steppe/http';
import { accepted, called, NAMESPACE } from '@steppe/http/schema';
import type { Found, FuzzyMatch, FuzzySearchOptions, SearchContext, StateReads } from '@steppe/region';
import { fuzzySearch, prefixSearch, searchContexts, SearchScope } from '@steppe/region';
import type { StateSnapshot } from '@steppe/state';
import { readHeaders } from '../shared/read-headers.js';
import { readOptions } from '../shared/read-options.js';
import { queryMeta } from '../shared/scheduling-reads.js';
import { searchError } from './errors.js';
import { FOUND, FOUND_NAMES } from './schemas.js';

export interface SearchRoutesOptions extends FuzzySearchOptions {
  /** `server.search.fuzzy_enabled`. */
  readonly fuzzyEnabled: boolean;
  /** `server.search.min_term_length`, characters. */
  readonly minTermLength: number;
}

export interface SearchRoutesDeps {
  readonly reads: () => StateReads;
}

const BY_CONTEXT = decidedLater(
  'NsOp(namespace, read-job) for jobs, evaluations, allocations and deployments, NodeRead for nodes, of each node pool PoolOp(name, read), of each namespace Ns(name), of each variable Var(namespace, path, list)',
);
const common = { context: text('Context'), namespace: text('Namespace') };
const PREFIX_WIRE = wireSchema({ ...common, prefix: text('Prefix') });
const FUZZY_WIRE = wireSchema({ ...common, text: text('Text') });
const PREFIX_REQUEST = accepted(PREFIX_WIRE, called('SearchRequest'));
const FUZZY_REQUEST = accepted(FUZZY_WIRE, called('FuzzySearchRequest', 'Text'));

/** `/v1/search` and `/v1/search/fuzzy`: find objects by id or name. */
export class SearchRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #options: SearchRoutesOptions;
  readonly #deps: SearchRoutesDeps;

  constructor(options: SearchRoutesOptions, deps: SearchRoutesDeps) {
    this.#options = options;
    this.#deps = deps;
    this.routes = [
      defineRoute({
        path: '/v1/search',
        methods: ['PUT', 'POST'],
        summary: 'Find objects by the prefix of their id.',
        describes: { query: NAMESPACE, body: PREFIX_REQUEST, reply: FOUND },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: BY_CONTEXT,
        handle: async (request) => {
          const { prefix, ...wanted } = PREFIX_WIRE.decode(jsonBody(await request.body()), 'Search');
          return this.#search(request, wanted, (snapshot, contexts, scope) =>
            prefixSearch(snapshot, prefix, contexts, scope),
          );
        },
      }),
      defineRoute({
        path: '/v1/search/fuzzy',
        methods: ['PUT', 'POST'],
        summary: 'Find objects by a part of their name.',
        describes: { query: NAMESPACE, body: FUZZY_REQUEST, reply: FOUND_NAMES },
        commonParameters: true,
        answeredBy: LEADER_OF_REGION,
        acl: BY_CONTEXT,
        handle: async (request) => {
          const { text: term, ...wanted } = FUZZY_WIRE.decode(jsonBody(await request.body()), 'Search');
          const { fuzzyEnabled, minTermLength, ...limits } = this.#options;
          if (!fuzzyEnabled) throw searchError('SEARCH_FUZZY_DISABLED');
          if (term.length < minTermLength) throw searchError('SEARCH_TERM_SHORT', minTermLength, term);
          return this.#search(request, wanted, (snapshot, contexts, scope) => {
            const { matches, truncations } = fuzzySearch(snapshot, term, contexts, scope, limits);
            const shown = Object.entries(matches).map(([name, all]) => [name, all?.map(encodeMatch) ?? null]);
            return { matches: Object.fromEntries(shown), truncations };
          });
        },
      }),
    ];
  }

  async #search(
    request: ApiRequest,
    { context, namespace }: { readonly context: string; readonly namespace: string },
    find: (snapshot: StateSnapshot, contexts: readonly SearchContext[], scope: SearchScope) => Found<unknown>,
  ): Promise<Reply> {
    const { workload: claim } = await request.caller();
    const acl = await request.permissions();
    // Nomad: the namespace in the query takes precedence over the one in the body.
    const named = request.query.get('namespace') || namespace || DEFAULT_NAMESPACE;
    const scope = new SearchScope({ acl, claim, namespace: named });
    const contexts = searchContexts(context, scope);
    const read = await this.#deps.reads().read([], readOptions(request), (snapshot) => ({
      index:
        contexts.length === 0 ? snapshot.index : Math.max(...contexts.map(({ table }) => snapshot.tableIndex(table))),
      value: find(snapshot, contexts, scope),
    }));
    const { matches, truncations } = read.value;
    return json({ ...queryMeta(read), Matches: matches, Truncations: truncations }, readHeaders(read));
  }
}

const encodeMatch = ({ id, scope }: FuzzyMatch) => ({ ID: id, ...(scope.length === 0 ? {} : { Scope: scope }) });
