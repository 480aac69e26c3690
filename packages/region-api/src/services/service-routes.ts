import type { AclCheck } from '@steppe/acl';
import type { StoredService } from '@steppe/domain';
import { CONSUL_SERVICE_WIRE, SERVICE_REGISTRATION_WIRE } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import { decidedLater, defineRoute, inNamespace, json, LEADER_OF_REGION, namespaceOf } from '@steppe/http';
import { listOf, NAMESPACE } from '@steppe/http/schema';
import type { StateReads } from '@steppe/region';
import { chooseInstances, hideInstance } from '@steppe/region';
import type { StateReader, StateStore } from '@steppe/state';
import { pageOf, SERVICE_INSTANCES, serviceKey, SERVICES } from '@steppe/state';
import type { StateRead } from '../shared/cluster-view.js';
import { readHeaders } from '../shared/read-headers.js';
import { listQuery } from '../shared/read-options.js';
import { readAround, readTables, visibleNamespaces } from '../shared/scheduling-reads.js';
import { serviceError } from './errors.js';
import { SERVICE, SERVICE_NAMES } from './schemas.js';

export interface ServiceRoutesDeps {
  readonly reads: () => StateReads;
  readonly state: () => StateStore;
}

/** Every task may read the services of a namespace that it names. */
const READ = decidedLater(
  'Svc(namespace, whether the caller is a task), with * of each namespace NsOp(name, read-job)',
);

const CHOOSE = {
  choose: {
    type: 'string',
    pattern: String.raw`^\d{1,9}\|.+$`,
    description: 'Number of instances to return, and a text such as `2|web`: the same text selects the same ones.',
  },
} as const;

/** `/v1/services` and `/v1/service/…`: the registry through which tasks find each other. */
export class ServiceRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: ServiceRoutesDeps;

  constructor(deps: ServiceRoutesDeps) {
    this.#deps = deps;
    const common = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/services',
        methods: ['GET'],
        summary: 'List the names and tags of all services.',
        describes: { query: NAMESPACE, blocks: true, reply: listOf(SERVICE_NAMES) },
        acl: READ,
        handle: (request) => this.#list(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/service/',
        methods: ['GET', 'DELETE'],
        summary: 'Answer that the name of a service is missing.',
        describes: { isRefused: true },
        acl: { requires: [], tokenErrors: 'plain' },
        handle: () => {
          throw serviceError('SERVICE_NAME_MISSING');
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/service/:path+',
        methods: ['GET'],
        summary: 'List the instances of a service.',
        describes: { query: { ...NAMESPACE, ...CHOOSE }, blocks: true, isPaged: true, reply: listOf(SERVICE) },
        acl: READ,
        handle: (request) => this.#read(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/service/:path+',
        methods: ['DELETE'],
        summary: 'Delete an instance of a service; the path is its name and its id.',
        describes: { query: NAMESPACE, reply: { type: 'null' } },
        acl: inNamespace('submit-job', 'delete-service-registration'),
        handle: async (request) => {
          const [, id = ''] = partsOf(request, 2);
          if (id === '') throw serviceError('SERVICE_ID_MISSING');
          const instance = { id, namespace: namespaceOf(request.query) };
          const { index } = await deps.state().transact((tx) => {
            if (!hideInstance(tx, instance)) throw serviceError('SERVICE_UNKNOWN');
          });
          return json(null, { 'X-Nomad-Index': `${index}` });
        },
      }),
    ];
  }

  async #list(request: ApiRequest): Promise<Reply> {
    const isVisible = await visibleServices(request);
    const read = await readTables(this.#deps.reads(), request, [SERVICES]);
    const namespaces = new Map<string, object[]>();
    for (const { namespace, serviceName } of read.value.rows(SERVICES)) {
      if (!isVisible(namespace)) continue;
      const tags = new Set(instancesOf(read.value, { namespace, serviceName }).flatMap((each) => each.tags));
      const services = namespaces.get(namespace) ?? [];
      services.push({ ServiceName: serviceName, Tags: [...tags] });
      namespaces.set(namespace, services);
    }
    return json(
      [...namespaces].map(([Namespace, Services]) => ({ Namespace, Services })),
      headersOf(read),
    );
  }

  async #read(request: ApiRequest): Promise<Reply> {
    const { common, query } = request;
    const [serviceName = ''] = partsOf(request, 1);
    const choice = choiceOf(query.get('choose'));
    const isVisible = await visibleServices(request);
    const namespace = namespaceOf(query);
    const read =
      namespace === '*'
        ? await readTables(this.#deps.reads(), request, [SERVICES])
        : await readAround(this.#deps.reads(), request, {
            table: SERVICES,
            key: serviceKey({ namespace, serviceName }),
          });
    const found = instancesNamed(read.value, { namespace, serviceName }).filter((row) => isVisible(row.namespace));
    const { rows, nextToken } = pageOf(SERVICE_INSTANCES, found, listQuery(common), { view: encodeInstance });
    const chosen = choice === undefined ? rows : chooseInstances(rows, choice);
    return json(chosen.map(encodeInstance), headersOf(read, nextToken));
  }
}

/** Splits the path after `/v1/service/`. @throws SERVICE_PATH_INVALID if it has more parts */
function partsOf({ path }: ApiRequest, most: number): readonly string[] {
  const parts = (path['path'] ?? '').split('/');
  if (parts.length > most) throw serviceError('SERVICE_PATH_INVALID');
  return parts;
}

/** Nomad: these lists are never older than index 1. */
const headersOf = (read: StateRead<unknown>, nextToken?: string) =>
  readHeaders({ ...read, index: Math.max(1, read.index) }, nextToken);

type ServiceName = Pick<StoredService, 'namespace' | 'serviceName'>;

const instancesOf = (reader: StateReader, service: ServiceName): readonly StoredService[] =>
  [...reader.find(SERVICE_INSTANCES, 'service', serviceKey(service))].filter(({ isDeleted }) => !isDeleted);

/** Instances of a service in one namespace, or in all with `*`. */
const instancesNamed = (reader: StateReader, { namespace, serviceName }: ServiceName): readonly StoredService[] =>
  namespace === '*'
    ? [...reader.range(SERVICES, {})]
        .filter((row) => row.serviceName === serviceName)
        .flatMap((row) => instancesOf(reader, row))
    : instancesOf(reader, { namespace, serviceName });

/** The instances of a job's services. */
export const encodeServicesOfJob = (reader: StateReader, job: { readonly namespace: string; readonly id: string }) =>
  [...reader.find(SERVICE_INSTANCES, 'job', `${job.namespace}/${job.id}`)]
    .filter(({ isDeleted }) => !isDeleted)
    .map(encodeInstance);

const encodeInstance = (row: StoredService) => ({
  ...SERVICE_REGISTRATION_WIRE.encode(row),
  ...(row.consul === undefined ? {} : CONSUL_SERVICE_WIRE.encode(row.consul)),
});

/** Returns in which namespaces the caller may see services. @throws PERMISSION_DENIED for a single one */
async function visibleServices(request: ApiRequest): Promise<(namespace: string) => boolean> {
  const named = namespaceOf(request.query);
  // Nomad: a task sees the services of a namespace that it names, but needs a policy to discover namespaces.
  if (named === '*') return visibleNamespaces(request, 'read-job');
  const isWorkload = (await request.caller()).workload !== undefined;
  await request.demand({ check: 'Svc', namespace: named, isWorkload } satisfies AclCheck);
  return (namespace) => namespace === named;
}

/** Reads `<number>|<key>`; `undefined` if the parameter is missing. @throws SERVICE_CHOICE_INVALID */
function choiceOf(text: string): { readonly count: number; readonly key: string } | undefined {
  if (text === '') return undefined;
  const [, count = '', key = ''] = /^(\d{1,9})\|(.+)$/s.exec(text) ?? [];
  if (key === '') throw serviceError('SERVICE_CHOICE_INVALID');
  return { count: Number(count), key };
}
