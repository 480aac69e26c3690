import type { CsiReply, CsiRequests } from '@steppe/domain/csi/internal';
import type { CsiOperationsDeps } from './operations-deps.js';
import { refused, requireController, requireReply, requireSecrets, requireVolume } from './refusals.js';
import { isTooLarge, MAX_VOLUME_BYTES } from './volume-spec.js';

interface SnapshotRequest extends Omit<CsiRequests['CreateSnapshot'], 'externalId'> {
  readonly sourceVolumeId: string;
  /** Empty for that of the volume. */
  readonly pluginId: string;
}

const MAX_SNAPSHOTS = 100;

/** Snapshots and external volumes, of which only the storage system keeps a record. */
export class ExternalStorage {
  readonly #deps: CsiOperationsDeps;

  constructor(deps: CsiOperationsDeps) {
    this.#deps = deps;
  }

  async listVolumes(
    pluginId: string,
    page: CsiRequests['ListVolumes'],
    signal: AbortSignal,
  ): Promise<CsiReply<'ListVolumes'>> {
    const { state, calls } = this.#deps;
    requireController(state.snapshot(), pluginId, 'LIST_VOLUMES');
    return requireReply('list volumes', await calls.controller(pluginId, 'ListVolumes', page, signal));
  }

  async listSnapshots(
    pluginId: string,
    page: CsiRequests['ListSnapshots'],
    signal: AbortSignal,
  ): Promise<CsiReply<'ListSnapshots'>> {
    const { state, calls } = this.#deps;
    requireController(state.snapshot(), pluginId, 'LIST_SNAPSHOTS');
    return requireReply('list snapshots', await calls.controller(pluginId, 'ListSnapshots', page, signal));
  }

  /** Checks all requests before the first call, and stops at the first failure. */
  async createSnapshots(
    namespace: string,
    requests: readonly SnapshotRequest[],
    signal: AbortSignal,
  ): Promise<readonly CsiReply<'CreateSnapshot'>[]> {
    if (requests.length > MAX_SNAPSHOTS) {
      throw refused(`a request has at most ${MAX_SNAPSHOTS} snapshots, got ${requests.length}`);
    }
    const snapshots: CsiReply<'CreateSnapshot'>[] = [];
    for (const { pluginId, ...request } of requests.map((each) => this.#resolve(namespace, each))) {
      const result = await this.#deps.calls.controllerToEnd(pluginId, 'CreateSnapshot', request, signal);
      snapshots.push(requireReply('create snapshot', result));
    }
    return snapshots;
  }

  async deleteSnapshot(pluginId: string, request: CsiRequests['DeleteSnapshot'], signal: AbortSignal): Promise<void> {
    const { state, calls } = this.#deps;
    if (request.snapshotId === '') throw refused('missing snapshot id');
    requireController(state.snapshot(), pluginId, 'CREATE_DELETE_SNAPSHOT');
    requireReply('delete snapshot', await calls.controllerToEnd(pluginId, 'DeleteSnapshot', request, signal));
  }

  #resolve(namespace: string, request: SnapshotRequest): CsiRequests['CreateSnapshot'] & { readonly pluginId: string } {
    if (isTooLarge(request)) throw refused(`snapshot definition is larger than ${MAX_VOLUME_BYTES / 1_024} KiB`);
    const reader = this.#deps.state.snapshot();
    const volume = requireVolume(reader, { namespace, id: request.sourceVolumeId });
    const { id, pluginId, externalId } = volume;
    // Another plugin must not get the volume's secrets.
    if ((request.pluginId || pluginId) !== pluginId) throw refused(`volume ${id} belongs to plugin ${pluginId}`);
    if (volume.isDeleting) throw refused(`volume ${id} is being deleted`);
    if (request.name === '') throw refused('missing snapshot name');
    requireController(reader, pluginId, 'CREATE_DELETE_SNAPSHOT');
    const secrets = { ...requireSecrets(reader, volume).secrets, ...request.secrets };
    return { pluginId, externalId, secrets, name: request.name, parameters: request.parameters };
  }
}
