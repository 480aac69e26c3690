// Gives the volumes of simulated nodes real files, which the real code of a client agent reads and replaces.
import { Directory, VolumeHolds, VolumeTransfers } from '@steppe/client/internal';
import { isClientTerminal } from '@steppe/domain/internal';
import { jobOfAllocation } from '@steppe/region/internal';
import { silentLogger } from '@steppe/runtime';
import { ALLOCATIONS, HOST_VOLUMES } from '@steppe/state/internal';
import { createTempDirectory } from '@steppe/testing';
import { errorMessage, isSteppeError } from '@steppe/values';
import { mkdirSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { MemoryServer } from './memory-server.js';

type Chunks = AsyncIterable<Uint8Array>;
type Deps = ConstructorParameters<typeof VolumeTransfers>[0];

export class VolumeDisks {
  readonly root = createTempDirectory();
  /** Every archive passes through this function, which may change or cut it. */
  filter = (chunks: Chunks, _transfer: { readonly isUpload: boolean; readonly name: string }): Chunks => chunks;
  /** While this is set, the nodes answer no request. */
  isOff = false;
  readonly #server: MemoryServer;
  #holds = this.#createHolds();

  constructor(server: MemoryServer) {
    this.#server = server;
  }

  /** The directories of the volumes with a name, the oldest first. */
  pathsOf(name: string): readonly string[] {
    const volumes = this.#server.state.snapshot().rows(HOST_VOLUMES);
    return volumes
      .filter((each) => each.name === name)
      .toSorted((a, b) => a.createIndex - b.createIndex)
      .map(({ id }) => this.#pathOf(id));
  }

  isHeld(path: string): boolean {
    return this.#holds.isHeld(path);
  }

  allocDirectory(id: string): string {
    return join(this.root, 'allocations', id);
  }

  /**
   * Cuts the power of the nodes at one of the renames that `work` causes, and starts them again when it has ended.
   * @param renames - how many succeed
   */
  async cutPower<T>(renames: number, work: () => Promise<T>): Promise<T> {
    const original = Object.getOwnPropertyDescriptors(Directory.prototype);
    let left = renames;
    const hasPower = (): boolean => !(this.isOff ||= (left -= 1) < 0);
    Directory.prototype.rename = function (this: Directory, ...args): void {
      if (!hasPower()) throw new Error('the power is off');
      original.rename.value?.apply(this, args);
    };
    try {
      return await work();
    } finally {
      Object.defineProperties(Directory.prototype, original);
      await this.restart();
    }
  }

  async restart(): Promise<void> {
    this.isOff = false;
    this.#holds = this.#createHolds();
    for (const { id } of this.#server.state.snapshot().rows(HOST_VOLUMES)) await this.#holds.load(this.#pathOf(id));
    await this.#publishHolds();
  }

  /** Answers a request to `/v1/client/volume`. */
  async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      if (this.isOff) throw new Error('No path to node');
      await this.#handle(request, response);
    } catch (error) {
      if (response.headersSent || this.isOff) return void response.destroy();
      const isRefusal = isSteppeError(error, 'CLIENT_VOLUME_REFUSED');
      const headers = isRefusal ? { 'X-Steppe-Error': 'VOLUME_TRANSFER_REFUSED' } : {};
      response.writeHead(isRefusal ? 409 : 500, { ...headers, Connection: 'close' }).end(errorMessage(error));
    }
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://agent');
    const [name = '', part] = pathname.split('/').slice(4).map(decodeURIComponent);
    const transfers = this.#transfersOf(query.get('node_id') ?? '');
    const volume = transfers.find(name);
    if (volume === undefined || volume.created?.id !== query.get('volume_id'))
      return void response.writeHead(409).end();
    if (part === undefined) {
      const {
        isDirectory: IsDirectory,
        isEmpty: IsEmpty,
        isHeld: IsHeld,
        hasDump: HasDump,
        users,
      } = await transfers.status(volume);
      return void response.end(JSON.stringify({ IsDirectory, IsEmpty, IsHeld, HasDump, Allocations: users }));
    }
    if (part === 'hold') {
      await (request.method === 'DELETE' ? transfers.release(volume) : transfers.hold(volume));
      await this.#publishHolds();
    } else if (request.method === 'DELETE') await transfers.revert(volume);
    else if (request.method === 'GET') {
      const [allocId, ...names] = query.get('copies')?.split('/') ?? [];
      const copies = allocId ? { allocId, path: names.join('/') } : undefined;
      const sinceMs = query.has('since') ? Number(query.get('since')) : undefined;
      const archive = await transfers.read(volume, { copies, sinceMs });
      return pipeline(this.filter(archive, { isUpload: false, name }), response);
    } else {
      const options = { takesOwner: query.get('chown') === 'true', signal: new AbortController().signal };
      const body = request.iterator({ destroyOnReturn: false });
      await transfers.write(volume, this.filter(body, { isUpload: true, name }), options);
    }
    response.end();
  }

  #transfersOf(nodeId: string): VolumeTransfers {
    const { state } = this.#server;
    const offered = Array.from(state.snapshot().find(HOST_VOLUMES, 'node', nodeId), (created) => [
      created.name,
      { path: this.#pathOf(created.id), readOnly: false, created },
    ]);
    const runners = (): unknown =>
      Array.from(state.snapshot().find(ALLOCATIONS, 'node', nodeId), (allocation) => ({
        id: allocation.id,
        assigned: { allocation },
        isTerminal: isClientTerminal(allocation),
        group: jobOfAllocation(state.snapshot(), allocation)?.taskGroups.find(
          ({ name }) => name === allocation.taskGroup,
        ),
      }));
    return new VolumeTransfers({
      volumes: { all: Object.fromEntries(offered), isMissing: () => Promise.resolve(false) },
      holds: this.#holds,
      storage: { volumesRoot: this.root, directories: { root: (id: string) => this.allocDirectory(id) } },
      runners,
    } as unknown as Deps);
  }

  #pathOf(id: string): string {
    const path = join(this.root, id);
    mkdirSync(path, { recursive: true });
    return path;
  }

  #createHolds(): VolumeHolds {
    return new VolumeHolds({ logger: silentLogger, onChange: () => undefined });
  }

  async #publishHolds(): Promise<void> {
    for (const node of this.#server.nodes) await node.withhold((id) => this.isHeld(join(this.root, id)));
  }
}
