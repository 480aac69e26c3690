import type { JobKey } from '@steppe/domain';
import { DEFAULT_NAMESPACE, flag, goQuote, isSteppeError, list, text, wireSchema } from '@steppe/domain';
import type { ApiRequest, Reply } from '@steppe/http';
import { json, jsonBody, namespaceOf } from '@steppe/http';
import { fieldsOf } from '@steppe/http/internal';
import type { StateReads } from '@steppe/region';
import { jobOfRow } from '@steppe/region';
import type { ImportKind, JobAuthor, RegionImports } from '@steppe/region/internal';
import type { Clock } from '@steppe/runtime';
import { TimeSlicer } from '@steppe/runtime';
import { mapLimit } from '@steppe/runtime/internal';
import { JOBS } from '@steppe/state';
import { asAuthor } from '../jobs/job-author.js';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import type { IMPORT_API } from './contract.js';
import { importError } from './errors.js';
import { IMPORT_KINDS } from './schemas.js';

interface ImportHandlersDeps {
  readonly reads: StateReads;
  /** Loaded on first use, because most servers never import anything. */
  readonly imports: () => Promise<RegionImports>;
  readonly clock: Clock;
}

/** Holds one job with many large versions and their sources. */
const MAX_BODY_BYTES = 64 * 1_024 * 1_024;
const MAX_OBJECTS = 1_000;
/** Concurrent writes share a commit. */
const CONCURRENCY = 32;

const IMPORT_WIRE = wireSchema({ kind: text('Kind'), overwrite: flag('Overwrite') });
const RELEASE_WIRE = wireSchema({ jobs: list('Jobs', wireSchema({ namespace: text('Namespace'), id: text('ID') })) });

export class ImportHandlers implements HandlersOf<typeof IMPORT_API> {
  readonly #deps: ImportHandlersDeps;

  constructor(deps: ImportHandlersDeps) {
    this.#deps = deps;
  }

  async write(request: ApiRequest): Promise<Reply> {
    const body = jsonBody(await request.body({ maxBytes: MAX_BODY_BYTES }));
    const { kind: name, overwrite } = IMPORT_WIRE.decode(body, 'Request');
    const kind = requireKind(name);
    const objects = fieldsOf(body)?.get('objects');
    if (!Array.isArray(objects)) throw importError('IMPORT_REQUEST_INVALID', 'Objects must be a list');
    const imports = await this.#deps.imports();
    return this.#replyForEach(request, objects, async (object, author) => {
      const { key, outcome, reason = '', omissions = [] } = await imports.import(kind, object, { overwrite, author });
      return { Key: key, Outcome: outcome, Reason: reason, Omissions: omissions };
    });
  }

  async listKeys(request: ApiRequest<{ readonly kind: string }>): Promise<Reply> {
    const kind = requireKind(request.parameters.kind);
    const read = await readRows(this.#deps.reads, request, []);
    return json([...(await this.#deps.imports()).importedKeys(read.value, kind)], readHeaders(read));
  }

  async listHeld(request: ApiRequest): Promise<Reply> {
    const namespace = namespaceOf(request.query);
    const read = await readRows(this.#deps.reads, request, [{ table: JOBS }]);
    const rows = [...read.value.find(JOBS, 'held', 'true')];
    const held = rows
      .filter((row) => namespace === '*' || row.namespace === namespace)
      .map((row) => {
        const job = jobOfRow(read.value, row);
        return {
          ID: job.id,
          Namespace: job.namespace,
          ParameterizedJob: job.parameterized !== undefined && !job.dispatched,
          Partial: row.imported === 'partial',
          Periodic: job.periodic !== undefined,
          Type: job.type,
          Version: job.version,
        };
      });
    return json(held, readHeaders(read));
  }

  async release(request: ApiRequest): Promise<Reply> {
    const { jobs } = RELEASE_WIRE.decode(jsonBody(await request.body()), 'Request');
    if (jobs.length === 0) throw importError('IMPORT_REQUEST_INVALID', 'Jobs must name at least one job');
    const imports = await this.#deps.imports();
    const keys = jobs.map(({ namespace, id }): JobKey => ({ namespace: namespace || DEFAULT_NAMESPACE, id }));
    return this.#replyForEach(request, keys, async (key, author) => {
      const result = { ID: key.id, Namespace: key.namespace, EvalID: '', Reason: '', Warnings: [] };
      try {
        const released = await imports.jobs.release(key, author);
        if (released === undefined) return { ...result, Outcome: 'unchanged' };
        return { ...result, Outcome: 'released', EvalID: released.evalId, Warnings: released.warnings };
      } catch (error) {
        if (!isSteppeError(error, 'JOB_NOT_FOUND') && !isSteppeError(error, 'JOB_INVALID')) throw error;
        return { ...result, Outcome: 'refused', Reason: error.message };
      }
    });
  }

  /** Replies with the result of each item, in their order. */
  async #replyForEach<T>(
    request: ApiRequest,
    items: readonly T[],
    work: (item: T, author: JobAuthor) => Promise<object>,
  ): Promise<Reply> {
    if (items.length > MAX_OBJECTS) {
      throw importError('IMPORT_REQUEST_INVALID', `a request has at most ${MAX_OBJECTS} objects, got ${items.length}`);
    }
    const slicer = new TimeSlicer(this.#deps.clock);
    const results = await asAuthor(request, (author) =>
      mapLimit(items, CONCURRENCY, async (item) => {
        while (slicer.isOver) await slicer.next();
        request.signal.throwIfAborted();
        return work(item, author);
      }),
    );
    return json(results);
  }
}

function requireKind(name: string): ImportKind {
  const kind = IMPORT_KINDS.find((each) => each === name);
  if (kind !== undefined) return kind;
  throw importError(
    'IMPORT_REQUEST_INVALID',
    `kind must be one of ${IMPORT_KINDS.join(', ')}; got ${goQuote(name.slice(0, 64))}`,
  );
}
