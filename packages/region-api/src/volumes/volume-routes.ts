import type { DynamicVolume } from '@steppe/domain';
import { DEFAULT_NAMESPACE, DYNAMIC_VOLUME_WIRE, VOLUME_CLAIM_WIRE } from '@steppe/domain';
import type { ApiRequest, HttpRouteContribution, Reply } from '@steppe/http';
import {
  anyOf,
  apiError,
  decidedLater,
  defineRoute,
  flagParameter,
  inNamespace,
  json,
  jsonBody,
  LEADER_OF_REGION,
  namespaceOf,
} from '@steppe/http';
import { FLAG, listOf, NAMESPACE, oneOf, PREFIX, TEXT } from '@steppe/http/schema';
import type { HostVolumes, StateReads } from '@steppe/region';
import { decodeVolume, unknownClaim, usersOf, withState } from '@steppe/region';
import { ALLOCATIONS, HOST_VOLUMES, NODES, VOLUME_CLAIMS } from '@steppe/state';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import { readHeaders } from '../shared/read-headers.js';
import { INDEX } from '../shared/read-meta.js';
import { blockingReadOptions } from '../shared/read-options.js';
import { readTables, visibleNamespaces } from '../shared/scheduling-reads.js';
import { volumeError } from './errors.js';
import { VOLUME, VOLUME_CLAIM, VOLUME_REQUEST, VOLUME_STUB, VOLUME_WRITTEN } from './schemas.js';

export interface VolumeRoutesDeps {
  readonly reads: () => StateReads;
  readonly volumes: () => HostVolumes;
}

const CSI_RIGHTS = ['csi-list-volume', 'csi-read-volume', 'csi-mount-volume', 'list-jobs'];
const READ = 'host-volume-read';

/** `/v1/volumes` and `/v1/volume/…`: volumes of single nodes. There are no CSI volumes. */
export class VolumeRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: VolumeRoutesDeps;

  constructor(deps: VolumeRoutesDeps) {
    this.#deps = deps;
    const common = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
    const parameters = (query: ApiRequest['query']) => ({ force: flagParameter(query, 'force') });
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/volumes',
        methods: ['GET'],
        summary: 'List the volumes of a type; there are none of the type csi.',
        describes: {
          query: { ...NAMESPACE, ...PREFIX, type: oneOf('host', 'csi'), node_id: TEXT, node_pool: TEXT },
          blocks: true,
          reply: listOf(VOLUME_STUB),
        },
        acl: decidedLater(
          `with type=csi NsOpAnyOf(namespace, ${CSI_RIGHTS.join(', ')}), with type=host NsOpAnyOf(namespace, ${READ})`,
        ),
        handle: (request) => this.#list(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/volumes/claims',
        methods: ['GET'],
        summary: 'List the volumes that groups have claimed with `sticky`.',
        describes: {
          query: { ...NAMESPACE, ...PREFIX, job_id: TEXT, task_group: TEXT, volume_name: TEXT },
          blocks: true,
          reply: listOf(VOLUME_CLAIM),
        },
        acl: decidedLater(`NsOpAnyOf(namespace, ${READ})`),
        handle: (request) => this.#listClaims(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/volumes/claim/:id',
        methods: ['DELETE'],
        summary: 'Delete a claim, so that its group may use another volume.',
        describes: { query: NAMESPACE, reply: INDEX },
        acl: decidedLater('NsOpAnyOf(namespace of the claim, host-volume-delete)'),
        handle: (request) => this.#releaseClaim(request),
      }),
      ...(['create', 'register'] as const).map((what) =>
        defineRoute({
          ...common,
          path: `/v1/volume/host/${what}`,
          methods: ['PUT', 'POST'],
          summary: what === 'create' ? 'Create a volume on a node.' : 'Offer a folder of a node as a volume.',
          describes: { query: NAMESPACE, body: VOLUME_REQUEST, reply: VOLUME_WRITTEN },
          acl: decidedLater(`NsOpAnyOf(namespace of the volume, host-volume-${what})`),
          handle: (request) => this.#write(request, what),
        }),
      ),
      defineRoute({
        ...common,
        path: '/v1/volume/host/:id',
        methods: ['GET'],
        summary: 'Read a volume of a node.',
        describes: { query: NAMESPACE, blocks: true, reply: VOLUME },
        acl: inNamespace(READ),
        handle: (request) => this.#read(request),
      }),
      defineRoute({
        ...common,
        path: '/v1/volume/host/:id',
        methods: ['DELETE'],
        summary: 'Delete a volume of a node, with its content.',
        describes: { query: { ...NAMESPACE, force: FLAG }, reply: INDEX },
        acl: inNamespace('host-volume-delete'),
        parameters,
        handle: async (request) => {
          const { force } = request.parameters;
          const volume = { id: request.path['id'] ?? '', namespace: namespaceOf(request.query) };
          const { index } = await deps.volumes().delete(volume, { force, signal: request.signal });
          return json({ Index: index }, indexHeader(index));
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/volume/csi/:id+',
        methods: ['GET'],
        summary: 'Find no CSI volume.',
        describes: { isRefused: true },
        acl: inNamespace('csi-read-volume', 'csi-mount-volume', 'read-job'),
        handle: () => {
          throw volumeError('VOLUME_UNKNOWN');
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/volume/csi/:id+',
        methods: ['PUT', 'POST'],
        summary: 'Refuse a CSI volume.',
        describes: { isRefused: true },
        acl: inNamespace('csi-write-volume'),
        handle: () => {
          throw volumeError('CSI_UNSUPPORTED');
        },
      }),
    ];
  }

  async #list(request: ApiRequest): Promise<Reply> {
    const { query, common } = request;
    switch (query.get('type')) {
      case '':
        // Nomad: without a type, the list is empty whatever the permissions are.
        await request.permissions();
        return json([]);
      case 'csi': {
        await request.demand(anyOf(namespaceOf(query), CSI_RIGHTS));
        const read = await this.#deps.reads().read([], blockingReadOptions(request), () => ({ index: 0, value: [] }));
        return json(read.value, readHeaders(read));
      }
      case 'host': {
        if (namespaceOf(query) !== '*') await request.demand(anyOf(namespaceOf(query), [READ]));
        const isVisible = await visibleNamespaces(request, READ);
        const read = await readTables(this.#deps.reads(), request, [HOST_VOLUMES, NODES]);
        const [nodeId, nodePool] = [query.get('node_id'), query.get('node_pool')];
        const volumes = read.value
          .rows(HOST_VOLUMES)
          .filter(({ id, namespace }) => isVisible(namespace) && id.startsWith(common.prefix))
          .filter((volume) => volume.nodeId.startsWith(nodeId) && (nodePool === '' || volume.nodePool === nodePool));
        return json(
          volumes.map((volume) => stubOf(withState(read.value, volume))),
          // Nomad: this list is never older than index 1.
          readHeaders({ ...read, index: Math.max(1, read.index) }),
        );
      }
      default:
        throw apiError('OBJECT_TYPE_UNKNOWN');
    }
  }

  async #listClaims(request: ApiRequest): Promise<Reply> {
    const { query, common } = request;
    if (namespaceOf(query) !== '*') await request.demand(anyOf(namespaceOf(query), [READ]));
    const isVisible = await visibleNamespaces(request, READ);
    const read = await readTables(this.#deps.reads(), request, [VOLUME_CLAIMS]);
    const [jobId, taskGroup, volumeName] = ['job_id', 'task_group', 'volume_name'].map((name) => query.get(name));
    const isAsked = (asked: string | undefined, value: string): boolean => !asked || asked === value;
    const claims = read.value
      .rows(VOLUME_CLAIMS)
      .filter(({ id, namespace }) => isVisible(namespace) && id.startsWith(common.prefix))
      .filter((claim) => isAsked(jobId, claim.jobId) && isAsked(taskGroup, claim.taskGroup))
      .filter((claim) => isAsked(volumeName, claim.volumeName));
    return json(
      claims.map((claim) => VOLUME_CLAIM_WIRE.encode(claim)),
      readHeaders({ ...read, index: Math.max(1, read.index) }),
    );
  }

  async #releaseClaim(request: ApiRequest): Promise<Reply> {
    const id = request.path['id'] ?? '';
    const read = await readTables(this.#deps.reads(), request, [VOLUME_CLAIMS]);
    const claim = read.value.get(VOLUME_CLAIMS, id);
    await request.demand(anyOf(claim?.namespace ?? namespaceOf(request.query), ['host-volume-delete']));
    if (claim === undefined) throw unknownClaim();
    const { index } = await this.#deps.volumes().releaseClaim(claim);
    return json({ Index: index }, indexHeader(index));
  }

  async #read(request: ApiRequest): Promise<Reply> {
    const read = await readTables(this.#deps.reads(), request, [HOST_VOLUMES, NODES, ALLOCATIONS]);
    const volume = read.value.get(HOST_VOLUMES, request.path['id'] ?? '');
    if (volume?.namespace !== namespaceOf(request.query)) throw volumeError('VOLUME_UNKNOWN');
    const Allocations = usersOf(read.value, volume).map((allocation) =>
      encodeAllocationStub(allocation, { taskStates: true, resources: false }),
    );
    return json({ ...DYNAMIC_VOLUME_WIRE.encode(withState(read.value, volume)), Allocations }, readHeaders(read));
  }

  async #write(request: ApiRequest, what: 'create' | 'register'): Promise<Reply> {
    // The body may be `null`.
    const body = jsonBody(await request.body()) as { readonly Volume?: unknown } | null;
    const given = decodeVolume(body?.Volume ?? {});
    const namespace = given.namespace || request.query.get('namespace') || DEFAULT_NAMESPACE;
    await request.demand(anyOf(namespace, [`host-volume-${what}`]));
    const { index, value } = await this.#deps.volumes()[what]({ ...given, namespace }, { signal: request.signal });
    return json({ Index: index, Volume: DYNAMIC_VOLUME_WIRE.encode(value), Warnings: '' }, indexHeader(index));
  }
}

const indexHeader = (index: number) => ({ 'X-Nomad-Index': `${index}` });

/** Definitions of volumes are only shown one by one. */
function stubOf(volume: DynamicVolume) {
  const { Constraints: _, Parameters: __, RequestedCapabilities: ___, ...stub } = DYNAMIC_VOLUME_WIRE.encode(volume);
  return stub;
}
