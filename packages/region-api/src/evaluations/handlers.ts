import type { Evaluation } from '@steppe/domain';
import { EVALUATION_WIRE, redactEvaluation } from '@steppe/domain/internal';
import { apiError, json, type ApiRequest, type Reply } from '@steppe/http';
import { flagParameter, namespaceOf } from '@steppe/http/internal';
import { MAX_DELETED, regionError, type EvaluationDeletes, type StateReads } from '@steppe/region/internal';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { EVALUATIONS, type ListOptions, type StateReader, type WatchTarget } from '@steppe/state';
import { ALLOCATIONS, creationOrder, listSteps } from '@steppe/state/internal';
import { allocationStubView } from '../allocations/allocation-shapes.js';
import type { HandlersOf } from '../resource.js';
import { ROW_TEXTS } from '../shared/cached-view.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { RowLists } from '../shared/row-lists.js';
import { queryMeta, readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { TableList } from '../shared/table-list.js';
import { listed, ofJob } from '../shared/watch-targets.js';
import { DELETE_BODY, READ_EVALUATION, type EVALUATIONS_API } from './contract.js';
import { evaluationError } from './errors.js';
import { encodeEvaluationStub } from './schemas.js';
import { causeReader, encodeEvaluationFor } from './shown-causes.js';

const LISTED = ROW_TEXTS.cached((row: Evaluation) => EVALUATION_WIRE.encodeSparse(redactEvaluation(row)));
const ORDER = creationOrder<Evaluation>('created');

interface EvaluationHandlersDeps {
  readonly reads: StateReads;
  readonly deletes: EvaluationDeletes;
}

export class EvaluationHandlers implements HandlersOf<typeof EVALUATIONS_API> {
  readonly #deps: EvaluationHandlersDeps;
  readonly #list: TableList;
  readonly #allocations = new RowLists();

  constructor(deps: EvaluationHandlersDeps) {
    this.#deps = deps;
    this.#list = new TableList({ tables: [EVALUATIONS], waitsFor: listTargets, permission: READ_JOBS }, deps);
  }

  list(request: ApiRequest): Reply | Promise<Reply> {
    const selected = selectionOf(request);
    return this.#list.reply(request, [selected.jobId, selected.status], ({ snapshot, isVisible }) => {
      const list = { ...listQuery(request.common), prefix: request.common.prefix.toLowerCase() };
      const options = { ...listOptions(selected, isVisible), order: ORDER };
      return shownAs(listSteps(snapshot, EVALUATIONS, list, options), LISTED);
    });
  }

  async delete(request: ApiRequest): Promise<Reply> {
    const { ids, filter } = await DELETE_BODY.read(request);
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
    const read = await readRows(this.#deps.reads, request, listTargets(request));
    const options = listOptions(selected, await resolveVisibleNamespaces(request, READ_JOBS));
    const { filter, prefix } = request.common;
    const page = listSteps(read.value, EVALUATIONS, { filter, prefix: prefix.toLowerCase() }, options);
    const { rows } = await REQUEST_SLICER.run(page, request);
    return json({ Count: rows.length, ...queryMeta(read) }, readHeaders(read));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const withRelated = flagParameter(request.query, 'related');
    const read = await readRows(this.#deps.reads, request, (snapshot) =>
      (withRelated ? [...linkedIds(snapshot, idOf(request))] : [idOf(request)]).map((key) => ({
        table: EVALUATIONS,
        key,
      })),
    );
    const evaluation = read.value.get(EVALUATIONS, idOf(request));
    if (evaluation === undefined) throw regionError('EVAL_NOT_FOUND');
    await READ_EVALUATION.authorize(request, evaluation.namespace);
    const related = withRelated ? relatedTo(read.value, evaluation) : [];
    return json(
      {
        ...encodeEvaluationFor(causeReader(request, await request.permissions()), evaluation, read.value),
        ...(related.length === 0 ? {} : { RelatedEvals: related.map(encodeEvaluationStub) }),
      },
      readHeaders(read),
    );
  }

  async allocations(request: ApiRequest): Promise<Reply> {
    const where = { index: 'evaluation', value: idOf(request) };
    const read = await readRows(this.#deps.reads, request, [{ table: ALLOCATIONS, where }]);
    const evaluation = read.value.get(EVALUATIONS, idOf(request));
    const page = await REQUEST_SLICER.run(
      rowsWhere(read.value.find(ALLOCATIONS, 'evaluation', idOf(request))),
      request,
    );
    // Allocations can outlive their evaluation.
    const namespaces = new Set([evaluation ?? [], page.rows].flat().map(({ namespace }) => namespace));
    for (const namespace of namespaces) await READ_EVALUATION.authorize(request, namespace);
    return this.#allocations.reply(request, { read, parameters: [idOf(request)] }, () =>
      shownAs(page, allocationStubView({ taskStates: true, resources: false })),
    );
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

function listTargets({ query, common }: ApiRequest): readonly WatchTarget[] {
  const [namespace, id] = [namespaceOf(query), query.get('job')];
  if (id !== '' && namespace !== '*' && common.prefix === '') return [ofJob({ table: EVALUATIONS }, { namespace, id })];
  return [listed(EVALUATIONS, namespace, common.prefix.toLowerCase())];
}

const listOptions = (
  { jobId, status }: Selection,
  isVisible: (namespace: string) => boolean,
): ListOptions<Evaluation> => ({
  where: (row) =>
    isVisible(row.namespace) && (jobId === '' || row.jobId === jobId) && (status === '' || row.status === status),
  view: (row, fields) => EVALUATION_WIRE.encodeFields(redactEvaluation(row), fields),
});

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => (path['id'] ?? '').toLowerCase();

/** An ID and all that are linked to it, directly or indirectly, whether or not their evaluations exist. */
function linkedIds(reader: StateReader, first: string): ReadonlySet<string> {
  const ids = new Set([first]);
  for (const id of ids) {
    const row = reader.get(EVALUATIONS, id);
    if (row === undefined) continue;
    for (const linked of [row.nextEval, row.previousEval, row.blockedEval]) if (linked !== '') ids.add(linked);
  }
  return ids;
}

/** All evaluations linked to this one, oldest first. */
const relatedTo = (reader: StateReader, { id }: Evaluation): readonly Evaluation[] =>
  [...linkedIds(reader, id)]
    .slice(1)
    .flatMap((linked) => reader.get(EVALUATIONS, linked) ?? [])
    .toSorted((a, b) => a.createIndex - b.createIndex);
