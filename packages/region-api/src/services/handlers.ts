import type { StoredService } from '@steppe/domain/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import { flagParameter, namespaceOf } from '@steppe/http/internal';
import { chooseInstanceSteps, hideInstance, type StateReads } from '@steppe/region/internal';
import type { Steps } from '@steppe/runtime/internal';
import type { StateStore, WatchTarget } from '@steppe/state';
import { pageSteps, SERVICE_EXISTENCE, SERVICE_INSTANCES, serviceKey, SERVICES } from '@steppe/state/internal';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { shownAs, type Page } from '../shared/listing.js';
import { READ_JOBS } from '../shared/permissions.js';
import { listQuery } from '../shared/read-options.js';
import { readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { inNamespace } from '../shared/watch-targets.js';
import { READ_SERVICES, type SERVICES_API } from './contract.js';
import { serviceError } from './errors.js';
import { encodeInstance, encodeWithHealth, instancesNamed, serviceList } from './instances.js';

interface ServiceHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
}

export class ServiceHandlers implements HandlersOf<typeof SERVICES_API> {
  readonly #deps: ServiceHandlersDeps;

  constructor(deps: ServiceHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const { query } = request;
    const onlyHealthy = flagParameter(query, 'healthy');
    const withTags = flagParameter(query, 'tags', true);
    const isVisible = await resolveVisibleServices(request);
    const target = withTags || onlyHealthy ? { table: SERVICES } : SERVICE_EXISTENCE;
    const read = await readRows(this.#deps.reads, request, [inNamespace(target, namespaceOf(query))]);
    return jsonList(request, read, serviceList(read.value, { isVisible, onlyHealthy, withTags }));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const { common, query } = request;
    const [serviceName = ''] = segmentsOf(request, 1);
    const choice = parseChoose(query.get('choose'));
    const onlyHealthy = flagParameter(query, 'healthy');
    const isVisible = await resolveVisibleServices(request);
    const namespace = namespaceOf(query);
    const read = await readRows(this.#deps.reads, request, [serviceTarget(namespace, serviceName)]);
    // Requests that do not ask about health get exactly Nomad's fields.
    const view = query.get('healthy') === '' ? encodeInstance : encodeWithHealth(read.value);
    function* page(): Steps<Page<StoredService>> {
      const found = yield* instancesNamed(read.value, { namespace, serviceName }, { isVisible, onlyHealthy });
      const { rows, nextToken } = yield* pageSteps(SERVICE_INSTANCES, found, listQuery(common), { view });
      return { rows: choice === undefined ? rows : yield* chooseInstanceSteps(rows, choice), nextToken };
    }
    return jsonList(request, read, shownAs(page(), view));
  }

  async delete(request: ApiRequest): Promise<Reply> {
    const [, id = ''] = segmentsOf(request, 2);
    if (id === '') throw serviceError('SERVICE_ID_MISSING');
    const instance = { id, namespace: namespaceOf(request.query) };
    const { index } = await this.#deps.state.transact((tx) => {
      if (!hideInstance(tx, instance)) throw serviceError('SERVICE_UNKNOWN');
    });
    return json(null, { 'X-Nomad-Index': `${index}` });
  }
}

/** Splits the path after `/v1/service/`. @throws SERVICE_PATH_INVALID if it has too many segments */
function segmentsOf({ path }: ApiRequest, maxSegments: number): readonly string[] {
  const segments = (path['path'] ?? '').split('/');
  if (segments.length > maxSegments) throw serviceError('SERVICE_PATH_INVALID');
  return segments;
}

/** The row of a service changes with each of its instances. */
const serviceTarget = (namespace: string, serviceName: string): WatchTarget =>
  namespace === '*'
    ? { table: SERVICES, where: { index: 'name', value: serviceName } }
    : { table: SERVICES, key: serviceKey({ namespace, serviceName }) };

/** Returns in which namespaces the caller may see services. @throws PERMISSION_DENIED for a single one */
async function resolveVisibleServices(request: ApiRequest): Promise<(namespace: string) => boolean> {
  const named = namespaceOf(request.query);
  // Nomad: a workload can read a namespace by name, but needs a policy to discover namespaces.
  if (named === '*') return resolveVisibleNamespaces(request, READ_JOBS);
  const isWorkload = (await request.caller()).workload !== undefined;
  await READ_SERVICES.authorize(request, { namespace: named, isWorkload });
  return (namespace) => namespace === named;
}

/** Reads `<number>|<key>`; `undefined` if the parameter is missing. @throws SERVICE_CHOICE_INVALID */
function parseChoose(value: string): { readonly count: number; readonly key: string } | undefined {
  if (value === '') return undefined;
  const [, count = '', key = ''] = /^(\d{1,9})\|(.+)$/s.exec(value) ?? [];
  if (key === '') throw serviceError('SERVICE_CHOICE_INVALID');
  return { count: Number(count), key };
}
