import { warningText } from '@steppe/domain/internal';
import { empty, json, type ApiRequest, type Reply } from '@steppe/http';
import { namespaceOf } from '@steppe/http/internal';
import { csiVolumeViewer, type CsiOperations, type StateReads } from '@steppe/region/internal';
import type { StateStore } from '@steppe/state';
import type { HandlersOf } from '../resource.js';
import { readHeaders } from '../shared/read-headers.js';
import { casParameter } from '../shared/cas-parameter.js';
import { WRITE_CSI_VOLUME, type CSI_API } from './contract.js';
import { headerSecrets, SNAPSHOTS_BODY, VOLUMES_BODY } from './requests.js';
import { encodeExternalVolume, encodeSnapshot, encodeVolume } from './schemas.js';

interface CsiHandlersDeps {
  readonly reads: StateReads;
  readonly state: StateStore;
  /** Called on first use, because many regions have no CSI volumes. */
  readonly load: () => Promise<CsiOperations>;
}

export class CsiHandlers implements HandlersOf<typeof CSI_API> {
  readonly #deps: CsiHandlersDeps;
  #loaded: Promise<CsiOperations> | undefined;

  constructor(deps: CsiHandlersDeps) {
    this.#deps = deps;
  }

  async listPlugins(request: ApiRequest): Promise<Reply> {
    return (await import('./reads.js')).listPlugins(this.#deps.reads, request);
  }

  async readPlugin(request: ApiRequest): Promise<Reply> {
    return (await import('./reads.js')).readPlugin(this.#deps.reads, request);
  }

  async read(request: ApiRequest): Promise<Reply> {
    return (await import('./reads.js')).readVolume(this.#deps.reads, request);
  }

  register(request: ApiRequest): Promise<Reply> {
    return this.#write(request, 'register');
  }

  registerWithoutId(request: ApiRequest): Promise<Reply> {
    return this.register(request);
  }

  create(request: ApiRequest): Promise<Reply> {
    return this.#write(request, 'create');
  }

  async deregister(request: ApiRequest<{ readonly force: boolean }>): Promise<Reply> {
    const { removals } = await this.#operations();
    return empty(200, headers(await removals.deregister(keyOf(request), request.parameters, request.signal)));
  }

  async delete(request: ApiRequest): Promise<Reply> {
    const { removals } = await this.#operations();
    return empty(200, headers(await removals.delete(keyOf(request), headerSecrets(request), request.signal)));
  }

  async detach(request: ApiRequest<{ readonly nodeId: string; readonly force: boolean }>): Promise<Reply> {
    const { removals } = await this.#operations();
    await removals.detach(keyOf(request), request.parameters, request.signal);
    return empty(200, headers(this.#deps.state));
  }

  async listExternal(request: ApiRequest): Promise<Reply> {
    const { storage } = await this.#operations();
    const page = await storage.listVolumes(request.query.get('plugin_id'), pageOf(request), request.signal);
    return this.#reply({ Volumes: page.volumes.map(encodeExternalVolume), NextToken: page.nextToken });
  }

  async listSnapshots(request: ApiRequest): Promise<Reply> {
    const { storage } = await this.#operations();
    const pluginId = request.query.get('plugin_id');
    const wanted = { ...pageOf(request), secrets: headerSecrets(request) };
    const { snapshots, nextToken } = await storage.listSnapshots(pluginId, wanted, request.signal);
    return this.#reply({
      Snapshots: snapshots.map((each) => encodeSnapshot({ ...each, pluginId })),
      NextToken: nextToken,
    });
  }

  async createSnapshots(request: ApiRequest): Promise<Reply> {
    const { snapshots } = await SNAPSHOTS_BODY.read(request);
    // The Go client repeats the body's secrets in the header, where commas break them.
    const wanted = snapshots.map((each) =>
      Object.keys(each.secrets).length > 0 ? each : { ...each, secrets: headerSecrets(request) },
    );
    const { storage } = await this.#operations();
    const taken = await storage.createSnapshots(namespaceOf(request.query), wanted, request.signal);
    return this.#reply({ Snapshots: taken.map(encodeSnapshot) });
  }

  async deleteSnapshot(request: ApiRequest): Promise<Reply> {
    const { query, signal } = request;
    const { storage } = await this.#operations();
    const snapshot = { snapshotId: query.get('snapshot_id'), secrets: headerSecrets(request) };
    await storage.deleteSnapshot(query.get('plugin_id'), snapshot, signal);
    return empty(200, headers(this.#deps.state));
  }

  /** Nomad: the ID in the path is ignored. */
  async #write(request: ApiRequest, operation: 'create' | 'register'): Promise<Reply> {
    const body = await VOLUMES_BODY.read(request);
    const specs = body.volumes.map((spec) => ({ ...spec, namespace: spec.namespace || namespaceOf(request.query) }));
    for (const namespace of new Set(specs.map((spec) => spec.namespace))) {
      await WRITE_CSI_VOLUME.authorize(request, namespace);
    }
    const { writes } = await this.#operations();
    const { volumes, warnings } = await writes.write(operation, specs, request.signal, casParameter(request.query));
    const statuses = volumes.map(csiVolumeViewer(this.#deps.state.snapshot()));
    return this.#reply({ Volumes: statuses.map(encodeVolume), Warnings: warningText(warnings) });
  }

  #operations(): Promise<CsiOperations> {
    this.#loaded ??= this.#deps.load();
    return this.#loaded;
  }

  #reply(fields: object): Reply {
    const { index } = this.#deps.state;
    return json({ Index: index, KnownLeader: true, LastContact: 0, NextToken: '', ...fields }, headers({ index }));
  }
}

const keyOf = ({ query, path }: ApiRequest) => ({ namespace: namespaceOf(query), id: path['id'] ?? '' });

/** The token is the plugin's, and is passed on as it is. */
const pageOf = ({ query, common }: ApiRequest) => ({
  maxEntries: common.perPage,
  startingToken: query.get('next_token'),
});

const headers = ({ index }: { readonly index: number }) => readHeaders({ index, knownLeader: true, lastContactMs: 0 });
