import { UPLOAD_DIGEST } from '@steppe/domain/internal';
import { chunks, empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import {
  regionError,
  versionsWith,
  type StateReads,
  type Upload,
  type UploadRegistry,
  type UploadReplica,
} from '@steppe/region/internal';
import { JOB_VERSIONS } from '@steppe/state';
import { uploadKey, UPLOADS } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { UPLOAD_BODY, type UPLOADS_API } from './contract.js';

interface UploadHandlersDeps {
  readonly registry: UploadRegistry;
  readonly replica: UploadReplica;
  readonly reads: StateReads;
}

type WriteRequest = ApiRequest<{ readonly size: number }>;

export class UploadHandlers implements HandlersOf<typeof UPLOADS_API> {
  readonly #deps: UploadHandlersDeps;

  constructor(deps: UploadHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const isVisible = await resolveVisibleNamespaces(request, READ_JOBS);
    const read = await readRows(this.#deps.reads, request, [{ table: UPLOADS }, { table: JOB_VERSIONS }]);
    const rows = rowsWhere(
      read.value.range(UPLOADS),
      ({ namespace, digest }) => isVisible(namespace) && digest.startsWith(request.common.prefix),
    );
    const shown = shownAs(rows, (row) => ({
      ...encodeUpload(row),
      Jobs: [...new Set(Array.from(versionsWith(read.value, row), ({ id }) => id))],
    }));
    return jsonList(request, read, shown);
  }

  async store(request: WriteRequest): Promise<Reply> {
    const upload = { ...identify(request), ...request.parameters };
    await this.#deps.registry.store(upload, await UPLOAD_BODY.read(request), request.signal);
    return json(encodeUpload(upload));
  }

  async renew(request: WriteRequest): Promise<Reply> {
    const upload = { ...identify(request), ...request.parameters };
    await this.#deps.registry.renew(upload, request.signal);
    return json(encodeUpload(upload));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const { reads, replica } = this.#deps;
    const key = uploadKey(identify(request));
    const row = (await readRows(reads, request, [{ table: UPLOADS, key }])).value.get(UPLOADS, key);
    if (row === undefined) throw regionError('UPLOAD_NOT_FOUND');
    // Before the headers, so that a corrupt copy is replaced, and lost content gets an error status.
    await replica.verify(row, request.signal);
    return chunks(replica.readOwn(row), { 'Content-Type': 'application/octet-stream' });
  }

  async delete(request: ApiRequest): Promise<Reply> {
    await this.#deps.registry.delete(identify(request));
    return empty();
  }
}

function identify({ path, query }: ApiRequest): Omit<Upload, 'size'> {
  const digest = path['digest'] ?? '';
  if (!UPLOAD_DIGEST.test(digest))
    throw regionError('UPLOAD_INVALID', 'a digest is "sha256:" and 64 lower-case hexadecimal digits');
  return { namespace: namespaceOf(query), digest };
}

const encodeUpload = ({ digest, namespace, size }: Upload): Record<string, string | number> => ({
  Digest: digest,
  Namespace: namespace,
  Size: size,
});
