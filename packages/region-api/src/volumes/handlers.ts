import { isDeepStrictEqual } from 'node:util';
import type { Allocation, Node, StoredVolume } from '@steppe/domain';
import { DYNAMIC_VOLUME_WIRE, isClientTerminal, VOLUME_CLAIM_WIRE, type DynamicVolume } from '@steppe/domain/internal';
import { apiError, json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import {
  emptyVolumeWarning,
  unknownClaim,
  usersOf,
  withState,
  type HostVolumes,
  type StateReads,
} from '@steppe/region/internal';
import type { StateReader, StateStore, WatchTarget } from '@steppe/state';
import { ALLOCATIONS, HOST_VOLUMES, NODES, VOLUME_CLAIMS } from '@steppe/state/internal';
import { encodeAllocationStub } from '../allocations/allocation-shapes.js';
import type { HandlersOf } from '../resource.js';
import { jsonList } from '../shared/list-reply.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { READ_NODES } from '../shared/permissions.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows, resolveVisibleNamespaces } from '../shared/scheduling-reads.js';
import { listed } from '../shared/watch-targets.js';
import { DELETE_CLAIM, READ_VOLUMES, VOLUME_BODY, WRITE_VOLUME, type VOLUMES_API } from './contract.js';
import { volumeError } from './errors.js';

/** What the state of a volume depends on. */
const NODE_OFFERS: WatchTarget<Node> = {
  table: NODES,
  matters: (before, after) =>
    before?.status !== after?.status || !isDeepStrictEqual(before?.hostVolumes, after?.hostVolumes),
};

interface VolumeHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
  readonly volumes: HostVolumes;
}

export class VolumeHandlers implements HandlersOf<typeof VOLUMES_API> {
  readonly #deps: VolumeHandlersDeps;

  constructor(deps: VolumeHandlersDeps) {
    this.#deps = deps;
  }

  async list(request: ApiRequest): Promise<Reply> {
    const { query, common } = request;
    switch (query.get('type')) {
      case '':
        // Nomad: without a type, the list is empty whatever the permissions are.
        await request.permissions();
        return json([]);
      case 'csi':
        return (await import('../csi/reads.js')).listVolumes(this.#deps.reads, request);
      case 'host': {
        if (namespaceOf(query) !== '*') await READ_VOLUMES.authorize(request, namespaceOf(query));
        const isVisible = await resolveVisibleNamespaces(request, READ_VOLUMES);
        const [nodeId, nodePool] = [query.get('node_id'), query.get('node_pool')];
        const isListed = (volume: StoredVolume): boolean =>
          isVisible(volume.namespace) &&
          volume.id.startsWith(common.prefix) &&
          volume.nodeId.startsWith(nodeId) &&
          (nodePool === '' || volume.nodePool === nodePool);
        const read = await readRows(this.#deps.reads, request, (snapshot) => [
          listed(HOST_VOLUMES, namespaceOf(query), common.prefix),
          ...nodesOf(snapshot.rows(HOST_VOLUMES).filter(isListed)),
        ]);
        const volumes = rowsWhere(read.value.range(HOST_VOLUMES), isListed);
        const stubs = shownAs(volumes, (volume) => stubOf(withState(read.value, volume)));
        return jsonList(request, read, stubs);
      }
      default:
        throw apiError('OBJECT_TYPE_UNKNOWN');
    }
  }

  async listClaims(request: ApiRequest): Promise<Reply> {
    const { query, common } = request;
    if (namespaceOf(query) !== '*') await READ_VOLUMES.authorize(request, namespaceOf(query));
    const isVisible = await resolveVisibleNamespaces(request, READ_VOLUMES);
    const read = await readRows(this.#deps.reads, request, [listed(VOLUME_CLAIMS, namespaceOf(query), common.prefix)]);
    const [jobId, taskGroup, volumeName] = ['job_id', 'task_group', 'volume_name'].map((name) => query.get(name));
    const matches = (filter: string | undefined, value: string): boolean => !filter || filter === value;
    const claims = rowsWhere(
      read.value.range(VOLUME_CLAIMS),
      (claim) =>
        isVisible(claim.namespace) &&
        claim.id.startsWith(common.prefix) &&
        matches(jobId, claim.jobId) &&
        matches(taskGroup, claim.taskGroup) &&
        matches(volumeName, claim.volumeName),
    );
    const shown = shownAs(claims, (claim) => VOLUME_CLAIM_WIRE.encode(claim));
    return jsonList(request, read, shown);
  }

  async deleteClaim(request: ApiRequest): Promise<Reply> {
    const id = request.path['id'] ?? '';
    const read = await readRows(this.#deps.reads, request, [{ table: VOLUME_CLAIMS, key: id }]);
    const claim = read.value.get(VOLUME_CLAIMS, id);
    await DELETE_CLAIM.authorize(request, claim?.namespace ?? namespaceOf(request.query));
    if (claim === undefined) throw unknownClaim();
    const { index } = await this.#deps.volumes.releaseClaim(claim);
    return json({ Index: index }, indexHeader(index));
  }

  async read(request: ApiRequest): Promise<Reply> {
    const id = volumeIdOf(request);
    const read = await readRows(this.#deps.reads, request, (snapshot) => volumeTargets(snapshot, id));
    const volume = read.value.get(HOST_VOLUMES, id);
    if (volume?.namespace !== namespaceOf(request.query)) throw volumeError('VOLUME_UNKNOWN');
    const Allocations = usersOf(read.value, volume).map((allocation) =>
      encodeAllocationStub(allocation, { taskStates: true, resources: false }),
    );
    return json({ ...DYNAMIC_VOLUME_WIRE.encode(withState(read.value, volume)), Allocations }, readHeaders(read));
  }

  create(request: ApiRequest): Promise<Reply> {
    return this.#write(request, 'create');
  }

  register(request: ApiRequest): Promise<Reply> {
    return this.#write(request, 'register');
  }

  async delete(request: ApiRequest<{ readonly force: boolean }>): Promise<Reply> {
    const { force } = request.parameters;
    const volume = { id: volumeIdOf(request), namespace: namespaceOf(request.query) };
    const { index } = await this.#deps.volumes.delete(volume, { force, signal: request.signal });
    return json({ Index: index }, indexHeader(index));
  }

  readWithSuffix(request: ApiRequest): Promise<Reply> {
    return this.read(request);
  }

  deleteWithSuffix(request: ApiRequest<{ readonly force: boolean }>): Promise<Reply> {
    return this.delete(request);
  }

  createWithSuffix(request: ApiRequest): Promise<Reply> {
    return this.create(request);
  }

  registerWithSuffix(request: ApiRequest): Promise<Reply> {
    return this.register(request);
  }

  async #write(request: ApiRequest, operation: 'create' | 'register'): Promise<Reply> {
    const volume = await VOLUME_BODY.read(request);
    await WRITE_VOLUME[operation].authorize(request, volume.namespace);
    const mayReadNodes = READ_NODES.predicate(request, await request.permissions())();
    const before = this.#deps.state.snapshot();
    const { index, value } = await this.#deps.volumes[operation](volume, { signal: request.signal });
    const isEmpty = operation === 'create' && before.get(HOST_VOLUMES, value.id) === undefined;
    const Warnings = isEmpty ? emptyVolumeWarning(before, value, mayReadNodes) : '';
    return json({ Index: index, Volume: DYNAMIC_VOLUME_WIRE.encode(value), Warnings }, indexHeader(index));
  }
}

const volumeIdOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['id'] ?? path['*']?.split('/')[0] ?? '';

const indexHeader = (index: number) => ({ 'X-Nomad-Index': `${index}` });

/** Lists omit the specification of a volume. */
function stubOf(volume: DynamicVolume) {
  const { Constraints: _, Parameters: __, RequestedCapabilities: ___, ...stub } = DYNAMIC_VOLUME_WIRE.encode(volume);
  return stub;
}

const nodesOf = (volumes: readonly StoredVolume[]): readonly WatchTarget[] =>
  Array.from(new Set(volumes.map(({ nodeId }) => nodeId)), (key) => ({ ...NODE_OFFERS, key }));

/** For a volume with its state and the allocations that use it. */
function volumeTargets(reader: StateReader, key: string): readonly WatchTarget[] {
  const volume = reader.get(HOST_VOLUMES, key);
  if (volume === undefined) return [{ table: HOST_VOLUMES, key }];
  const users = new Set(usersOf(reader, withState(reader, volume)).map(({ id }) => id));
  const allocations: WatchTarget<Allocation> = {
    table: ALLOCATIONS,
    where: { index: 'node', value: volume.nodeId },
    matters: (before, after) =>
      users.has(before?.id ?? '') || (after?.namespace === volume.namespace && mayBeginToUse(before, after)),
  };
  return [{ table: HOST_VOLUMES, key }, ...nodesOf([volume]), allocations];
}

const mayBeginToUse = (before: Allocation | undefined, after: Allocation): boolean =>
  !isClientTerminal(after) && (before?.jobModifyIndex !== after.jobModifyIndex || isClientTerminal(before));
