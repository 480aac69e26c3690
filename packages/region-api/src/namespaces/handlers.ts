import type { Namespace } from '@steppe/domain';
import { encodeNamespace } from '@steppe/domain/internal';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { flagParameter } from '@steppe/http/internal';
import { hashNamespace, namespacesOf, regionError, type Namespaces, type StateReads } from '@steppe/region/internal';
import { REQUEST_SLICER } from '@steppe/runtime/internal';
import { NAMESPACES } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { filterRows } from '../shared/filter-rows.js';
import { hashParameter } from '../shared/hash-parameter.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import { NAMESPACE_BODY, USE_NAMESPACE, type NAMESPACES_API } from './contract.js';

interface NamespaceHandlersDeps {
  readonly reads: StateReads;
  readonly namespaces: Namespaces;
}

export class NamespaceHandlers implements HandlersOf<typeof NAMESPACES_API> {
  readonly #deps: NamespaceHandlersDeps;

  constructor(deps: NamespaceHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: NAMESPACES, prefix: request.common.prefix }]);
    const mayUse = USE_NAMESPACE.predicate(request, await request.permissions());
    const { prefix, filter } = request.common;
    const visible = namespacesOf(read.value)
      .filter(({ name }) => name.startsWith(prefix) && mayUse(name))
      .map(encoderFor(request));
    const shown = await REQUEST_SLICER.run(
      filterRows(visible, filter, (each) => each),
      request,
    );
    return json(shown, readHeaders(read));
  }

  upsert(request: ApiRequest): Promise<Reply> {
    return this.#upsert(request, undefined);
  }

  async read(request: ApiRequest): Promise<Reply> {
    const read = await readRows(this.#deps.reads, request, [{ table: NAMESPACES, key: nameOf(request) }]);
    const namespace = namespacesOf(read.value).find(({ name }) => name === nameOf(request));
    if (namespace === undefined) throw regionError('NAMESPACE_NOT_FOUND');
    return json(encoderFor(request)(namespace), readHeaders(read));
  }

  upsertByName(request: ApiRequest): Promise<Reply> {
    return this.#upsert(request, nameOf(request));
  }

  async delete(request: ApiRequest): Promise<Reply> {
    return done(await this.#deps.namespaces.delete(nameOf(request)));
  }

  async #upsert(request: ApiRequest, name: string | undefined): Promise<Reply> {
    const namespace = await NAMESPACE_BODY.read(request);
    if (name !== undefined && namespace.name !== name) {
      throw regionError('NAMESPACE_REFUSED', 'Namespace name does not match request path');
    }
    return done(await this.#deps.namespaces.upsert(namespace, hashParameter(request.query)));
  }
}

const encoderFor = ({ query }: ApiRequest): ((namespace: Namespace) => Record<string, unknown>) =>
  flagParameter(query, 'hashes')
    ? (namespace) => ({ ...encodeNamespace(namespace), Hash: hashNamespace(namespace) })
    : encodeNamespace;

const nameOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['name'] ?? '';

const done = ({ index }: { readonly index: number }): Reply => empty(200, { 'X-Nomad-Index': `${index}` });
