import { DEFAULT_NAMESPACE } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { SearchScope, type SearchContext } from '@steppe/region';
import {
  fuzzySearchSteps,
  prefixSearchSteps,
  searchContexts,
  type Found,
  type FuzzyMatch,
  type FuzzySearchOptions,
  type StateReads,
} from '@steppe/region/internal';
import { REQUEST_SLICER, type Steps } from '@steppe/runtime/internal';
import type { StateSnapshot } from '@steppe/state';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { readOptions } from '../shared/read-options.js';
import { queryMeta } from '../shared/scheduling-reads.js';
import { FUZZY_BODY, PREFIX_BODY, type SEARCH_API } from './contract.js';
import { searchError } from './errors.js';

interface SearchOptions extends FuzzySearchOptions {
  /** `server.search.fuzzy_enabled`. */
  readonly fuzzyEnabled: boolean;
  /** `server.search.min_term_length`, characters. */
  readonly minTermLength: number;
}

interface SearchHandlersDeps {
  readonly options: SearchOptions;
  readonly contexts: readonly SearchContext[];
  readonly reads: StateReads;
}

export class SearchHandlers implements HandlersOf<typeof SEARCH_API> {
  readonly #deps: SearchHandlersDeps;

  constructor(deps: SearchHandlersDeps) {
    this.#deps = deps;
  }

  async prefix(request: ApiRequest): Promise<Reply> {
    const { prefix, ...wanted } = await PREFIX_BODY.read(request);
    return this.#search(request, wanted, (snapshot, contexts, scope) =>
      prefixSearchSteps(snapshot, prefix, contexts, scope),
    );
  }

  async fuzzy(request: ApiRequest): Promise<Reply> {
    const { text: term, ...wanted } = await FUZZY_BODY.read(request);
    const { fuzzyEnabled, minTermLength, ...limits } = this.#deps.options;
    if (!fuzzyEnabled) throw searchError('SEARCH_FUZZY_DISABLED');
    if (term.length < minTermLength) throw searchError('SEARCH_TERM_SHORT', minTermLength, term);
    return this.#search(request, wanted, function* find(snapshot, contexts, scope) {
      const { matches, truncations } = yield* fuzzySearchSteps(snapshot, term, contexts, scope, limits);
      const shown = Object.entries(matches).map(([name, all]) => [name, all?.map(encodeMatch) ?? null]);
      return { matches: Object.fromEntries(shown), truncations };
    });
  }

  async #search(
    request: ApiRequest,
    { context, namespace }: { readonly context: string; readonly namespace: string },
    find: (snapshot: StateSnapshot, contexts: readonly SearchContext[], scope: SearchScope) => Steps<Found<unknown>>,
  ): Promise<Reply> {
    const { workload: claim } = await request.caller();
    const acl = await request.permissions();
    // Nomad: the namespace in the query takes precedence over the one in the body.
    const named = request.query.get('namespace') || namespace || DEFAULT_NAMESPACE;
    const scope = new SearchScope({ acl, claim, namespace: named });
    const contexts = searchContexts(context, scope, this.#deps.contexts);
    const read = await this.#deps.reads.read([], readOptions(request), (snapshot) => ({
      index:
        contexts.length === 0 ? snapshot.index : Math.max(...contexts.map(({ table }) => snapshot.tableIndex(table))),
      value: snapshot,
    }));
    const { matches, truncations } = await REQUEST_SLICER.run(find(read.value, contexts, scope), request);
    return json({ ...queryMeta(read), Matches: matches, Truncations: truncations }, readHeaders(read));
  }
}

const encodeMatch = ({ id, scope }: FuzzyMatch) => ({ ID: id, ...(scope.length === 0 ? {} : { Scope: scope }) });
