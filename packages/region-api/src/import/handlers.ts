import { json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { jobOfRow, type JobAuthor, type RegionImports, type StateReads } from '@steppe/region/internal';
import { TimeSlicer, type Clock } from '@steppe/runtime';
import { mapLimit } from '@steppe/runtime/internal';
import { JOBS } from '@steppe/state';
import { isSteppeError } from '@steppe/values';
import { writeAsAuthor } from '../jobs/job-author.js';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import type { IMPORT_API } from './contract.js';
import { importError } from './errors.js';
import { IMPORT_BODY, RELEASE_BODY, requireKind } from './requests.js';
import { encodeHeldJob, encodeImportResult } from './schemas.js';

interface ImportHandlersDeps {
  readonly reads: StateReads;
  /** Loaded on first use, because most servers never import anything. */
  readonly imports: () => Promise<RegionImports>;
  readonly clock: Clock;
}

const MAX_OBJECTS = 1_000;
/** Concurrent writes share a commit. */
const CONCURRENCY = 32;

export class ImportHandlers implements HandlersOf<typeof IMPORT_API> {
  readonly #deps: ImportHandlersDeps;

  constructor(deps: ImportHandlersDeps) {
    this.#deps = deps;
  }

  async write(request: ApiRequest): Promise<Reply> {
    const { kind, overwrite, objects } = await IMPORT_BODY.read(request);
    const imports = await this.#deps.imports();
    return this.#replyForEach(request, objects, async (object, author) =>
      encodeImportResult(await imports.import(kind, object, { overwrite, author })),
    );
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
      .map((row) => encodeHeldJob({ job: jobOfRow(read.value, row), isPartial: row.imported === 'partial' }));
    return json(held, readHeaders(read));
  }

  async release(request: ApiRequest): Promise<Reply> {
    const keys = await RELEASE_BODY.read(request);
    const imports = await this.#deps.imports();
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
    const results = await writeAsAuthor(request, (author) =>
      mapLimit(items, CONCURRENCY, async (item) => {
        while (slicer.isOver) await slicer.next();
        request.signal.throwIfAborted();
        return work(item, author);
      }),
    );
    return json(results);
  }
}
