import type { Evaluation } from '@steppe/domain';
import { EVALUATION_WIRE } from '@steppe/domain';
import type { ApiRequest, Reply } from '@steppe/http';
import { anyOf, apiError, json, jsonBody } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import type { EvaluationDeletes, StateReads } from '@steppe/region';
import { MAX_DELETED, regionError } from '@steppe/region';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import type { ListOptions, StateReader } from '@steppe/state';
import { ALLOCATIONS, creationOrder, EVALUATIONS } from '@steppe/state';
import { listSteps } from '@steppe/state/internal';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { queryMeta, readAround, readTables, visibleNamespaces } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import type { EVALUATIONS_API } from './contract.js';
import { evaluationError } from './errors.js';
import { DELETE_WIRE } from './schemas.js';

const ORDER = creationOrder<Evaluation>('created');

interface EvaluationHandlersDeps {
  readonly reads: StateReads;
  readonly deletes: EvaluationDeletes;
}

export class EvaluationHandlers implements HandlersOf<typeof EVALUATIONS_API> {
  readonly #deps: EvaluationHandlersDeps;
  readonly #list: TableList;

  constructor(deps: EvaluationHandlersDeps) {
    this.#deps = deps;
    this.#list = new TableList({ waitsFor: [EVALUATIONS], operation: 'read-job' }, deps);
  }

  list(request: ApiRequest): Reply | Promise<Reply> {
    const selected = selectionOf(request);
    return this.#list.reply(request, [selected.jobId, selected.status], ({ snapshot, isVisible }) => {
      const list = { ...listQuery(request.common), prefix: request.common.prefix.toLowerCase() };
      const options = { ...listOptions(selected, isVisible), order: ORDER };
      return shownAs(listSteps(snapshot, EVALUATIONS, list, options), (row) => EVALUATION_WIRE.encodeSparse(row));
    });
  }

  async delete(request: ApiRequest): Promise<Reply> {
    const { ids, filter } = DELETE_WIRE.decode(jsonBody(await request.body()), 'Request');
    if (ids.length > 0 && filter !== '') {
      throw evaluationError('EVALS_DELETE_REFUSED', 'evals cannot be deleted by both ID and filter');
    }
    if (ids.length === 0 && filter === '') {
      throw evaluationError('EVALS_DELETE_REFUSED', 'evals must be deleted by either ID or filter');
    }
    if (ids.length > MAX_DELETED) {
      throw evaluationError(
        'EVALS_DELETE_REFUSED',
        `request includes ${ids.length} evaluations IDs, must be ${MAX_DELETED} or fewer`,
      );
    }
    const { deletes } = this.#deps;
    const { index, value } = await (filter === '' ? deletes.byId(ids) : deletes.byFilter(filter));
    return json({ Count: value, Index: index }, { 'X-Nomad-Index': `${index}` });
  }

  async count(request: ApiRequest): Promise<Reply> {
    const selected = selectionOf(request);
    const read = await readTables(this.#deps.reads, request, [EVALUATIONS]);
    const options = listOptions(selected, await visibleNamespaces(request, 'read-job'));
    const { filter, prefix } = request.common;
    const page = listSteps(read.value, EVALUATIONS, { filter, prefix: prefix.toLowerCase() }, options);
    const { rows } = await REQUEST_SLICER.run(page, request);
    return json({ Count: rows.length, ...queryMeta(read) }, readHeaders(read));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const withRelated = flagParameter(request.query, 'related');
    const read = await readAround(this.#deps.reads, request, { table: EVALUATIONS, key: idOf(request) });
    const evaluation = read.value.get(EVALUATIONS, idOf(request));
    if (evaluation === undefined) throw regionError('EVAL_NOT_FOUND');
    await request.authorize(anyOf(evaluation.namespace, ['read-job']));
    const related = withRelated ? relatedTo(read.value, evaluation) : [];
    return json(
      {
        ...EVALUATION_WIRE.encodeSparse(evaluation),
        ...(related.length === 0 ? {} : { RelatedEvals: related.map(encodeEvaluationStub) }),
      },
      readHeaders(read),
    );
  }

  async allocations(request: ApiRequest): Promise<Reply> {
    const read = await readTables(this.#deps.reads, request, [ALLOCATIONS]);
    const evaluation = read.value.get(EVALUATIONS, idOf(request));
    const page = await REQUEST_SLICER.run(
      rowsWhere(read.value.find(ALLOCATIONS, 'evaluation', idOf(request))),
      request,
    );
    // Allocations can outlive their evaluation.
    const namespaces = new Set([evaluation ?? [], page.rows].flat().map(({ namespace }) => namespace));
    for (const namespace of namespaces) await request.authorize(anyOf(namespace, ['read-job']));
    const stubs = shownAs(page, (each) => encodeAllocationStub(each, { taskStates: true, resources: false }));
    return jsonList(request, read, stubs);
  }
}

/** Selects evaluations by the route's own parameters; an empty string matches all. */
interface Selection {
  readonly jobId: string;
  readonly status: string;
}

/** @throws FILTER_CONFLICT */
function selectionOf({ query, common }: ApiRequest): Selection {
  const [jobId, status] = [query.get('job'), query.get('status')];
  if (common.filter !== '' && (jobId !== '' || status !== '')) throw apiError('FILTER_CONFLICT');
  return { jobId, status };
}

const listOptions = (
  { jobId, status }: Selection,
  isVisible: (namespace: string) => boolean,
): ListOptions<Evaluation> => ({
  where: (row) =>
    isVisible(row.namespace) && (jobId === '' || row.jobId === jobId) && (status === '' || row.status === status),
  view: (row, fields) => EVALUATION_WIRE.encodeFields(row, fields),
});

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();

/** All evaluations linked to this one, directly or indirectly, oldest first. */
function relatedTo(reader: StateReader, evaluation: Evaluation): readonly Evaluation[] {
  const found = new Map<string, Evaluation>([[evaluation.id, evaluation]]);
  for (const { nextEval, previousEval, blockedEval } of found.values()) {
    for (const id of [nextEval, previousEval, blockedEval]) {
      const row = id === '' || found.has(id) ? undefined : reader.get(EVALUATIONS, id);
      if (row !== undefined) found.set(id, row);
    }
  }
  found.delete(evaluation.id);
  return [...found.values()].toSorted((a, b) => a.createIndex - b.createIndex);
}

const STUB_FIELDS = [
  'ID',
  'Namespace',
  'Priority',
  'Type',
  'TriggeredBy',
  'JobID',
  'NodeID',
  'DeploymentID',
  'Status',
  'StatusDescription',
  'WaitUntil',
  'NextEval',
  'PreviousEval',
  'BlockedEval',
  'CreateIndex',
  'ModifyIndex',
  'CreateTime',
  'ModifyTime',
];

function encodeEvaluationStub(evaluation: Evaluation) {
  const wire = EVALUATION_WIRE.encode(evaluation);
  return Object.fromEntries(STUB_FIELDS.map((name) => [name, wire[name]]));
}
