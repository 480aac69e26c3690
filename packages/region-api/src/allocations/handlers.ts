import type { Allocation } from '@steppe/domain';
import { redactAllocation } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { flagParameter, namespaceOf } from '@steppe/http/internal';
import { regionError, type AllocationStops, type StateReads } from '@steppe/region/internal';
import { JOB_VERSIONS, JOBS, type StateStore, type WatchTarget } from '@steppe/state';
import { ALLOCATIONS, creationOrder, listSteps } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { shownAs } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readRows } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { inNamespace, listed } from '../shared/watch-targets.js';
import { allocationStubView, encodeForFilter, fullAllocation, type StubOptions } from './allocation-shapes.js';
import { includedJobs } from './allocation-targets.js';
import { READ_ALLOCATION, STOP_ALLOCATION, type ALLOCATIONS_API } from './contract.js';
import { allocationError } from './errors.js';

const ORDER = creationOrder<Allocation>('created');
/** Filters can refer to the job. */
const JOB_TABLES = [JOBS, JOB_VERSIONS];

interface AllocationHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
  readonly stops: AllocationStops;
}

export class AllocationHandlers implements HandlersOf<typeof ALLOCATIONS_API> {
  readonly #deps: AllocationHandlersDeps;
  readonly #list: TableList;

  constructor(deps: AllocationHandlersDeps) {
    this.#deps = deps;
    this.#list = new TableList(
      { tables: [ALLOCATIONS, ...JOB_TABLES], waitsFor: listTargets, permission: READ_JOBS },
      deps,
    );
  }

  list(request: ApiRequest<StubOptions>): Reply | Promise<Reply> {
    const { common, parameters } = request;
    const { taskStates, resources } = parameters;
    return this.#list.reply(request, [taskStates, resources], ({ snapshot, isVisible }) => {
      const query = { ...listQuery(common), prefix: common.prefix.toLowerCase() };
      const page = listSteps(snapshot, ALLOCATIONS, query, {
        order: ORDER,
        where: ({ namespace }) => isVisible(namespace),
        view: (row, fields) => encodeForFilter(snapshot, row, fields),
      });
      return shownAs(page, allocationStubView(parameters));
    });
  }

  async read(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, (snapshot) => {
      const row = snapshot.get(ALLOCATIONS, idOf(request));
      return [{ table: ALLOCATIONS, key: idOf(request) }, ...includedJobs(snapshot, row === undefined ? [] : [row])];
    });
    const allocation = read.value.get(ALLOCATIONS, idOf(request));
    const mayRead = READ_ALLOCATION.predicate(request, await request.permissions());
    // Hides allocations in namespaces that the caller may not read.
    if (allocation === undefined || !mayRead(allocation.namespace)) {
      throw allocationError('ALLOC_NOT_FOUND');
    }
    return json(fullAllocation(read.value, redactAllocation(allocation, mayRead)), readHeaders(read));
  }

  async stop(request: ApiRequest): Promise<Reply> {
    const options = {
      noShutdownDelay: flagParameter(request.query, 'no_shutdown_delay'),
      reschedule: flagParameter(request.query, 'reschedule'),
    };
    const allocation = this.#deps.state.snapshot().get(ALLOCATIONS, idOf(request));
    if (allocation === undefined) throw regionError('ALLOC_TO_STOP_NOT_FOUND');
    await STOP_ALLOCATION.authorize(request, allocation.namespace);
    const { index, value } = await this.#deps.stops.stop(idOf(request), options);
    return json({ EvalID: value, Index: index }, { 'X-Nomad-Index': `${index}` });
  }
}

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();

function listTargets({ query, common }: ApiRequest): readonly WatchTarget[] {
  const namespace = namespaceOf(query);
  const jobs = /\bJob\b/.test(common.filter) ? JOB_TABLES.map((table) => inNamespace({ table }, namespace)) : [];
  return [listed(ALLOCATIONS, namespace, common.prefix.toLowerCase()), ...jobs];
}
