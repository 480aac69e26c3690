import type { LocalVolume, VolumeTransfers } from '@steppe/client/internal';
import {
  chunks,
  defineRoute,
  empty,
  json,
  type ApiRequest,
  type HttpRouteContribution,
  type PathParameters,
  type Query,
} from '@steppe/http';
import {
  checkedLater,
  flagParameter,
  namespacePermission,
  Permission,
  plainPermission,
  RequestBody,
} from '@steppe/http/internal';
import { FLAG, INTEGER, listOf, named, objectOf, TEXT } from '@steppe/http/schema';
import { isSteppeError } from '@steppe/values';
import { agentError } from '../errors.js';
import { NODE_ID, TARGET_NODE } from './node-target.js';

interface VolumeTarget {
  readonly nodeId: string;
  readonly name: string;
  readonly volumeId: string;
}

const SUBMIT = namespacePermission('namespace of the volume', 'submit-job');
const EXEC = namespacePermission('namespace of the volume', 'alloc-exec');
const MOUNT = new Permission((volume: string) => ({ check: 'HvOp', volume, operation: 'mount-readwrite' }), 'volume');
const MANAGE = plainPermission('Mgmt');

const ARCHIVE = { media: 'application/octet-stream' };
const ARCHIVE_BODY = new RequestBody({
  shape: ARCHIVE,
  read: async (request) => request.bodyStream({ maxBytes: Infinity }),
});
const STATUS = named(
  'VolumeFiles',
  objectOf({ IsDirectory: FLAG, IsEmpty: FLAG, IsHeld: FLAG, HasDump: FLAG, Allocations: listOf(TEXT) }),
);
const QUERY = { ...NODE_ID, volume_id: { ...TEXT, description: 'The ID of a dynamic volume.' } };

const targetOf = (query: Query, path: PathParameters): VolumeTarget => ({
  nodeId: query.get('node_id'),
  name: path['name'] ?? '',
  volumeId: query.get('volume_id'),
});

const COMMON = {
  commonParameters: true,
  answeredBy: TARGET_NODE,
  parameters: targetOf,
  acl: checkedLater(
    SUBMIT,
    EXEC,
    MOUNT,
    MANAGE.labeled((check) => `instead ${check} for a configured or registered directory`),
  ),
} as const;

/** `/v1/client/volume/:name`: saves and replaces the files of host volumes. Specific to Steppe. */
export class ClientVolumeRoutes implements HttpRouteContribution {
  readonly routes = [
    defineRoute({
      ...COMMON,
      path: '/v1/client/volume/:name',
      methods: ['GET'],
      summary: 'Read whether a host volume has files, is held, or is in use.',
      describes: { query: QUERY, reply: STATUS },
      handle: async (request) => {
        const { isDirectory, isEmpty, isHeld, hasDump, users } = await this.#run(request, (all, volume) =>
          all.status(volume),
        );
        return json({
          IsDirectory: isDirectory,
          IsEmpty: isEmpty,
          IsHeld: isHeld,
          HasDump: hasDump,
          Allocations: users,
        });
      },
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/client/volume/:name/hold',
      methods: ['PUT', 'POST'],
      summary: 'Keep tasks from starting on a host volume, and backups from reading it.',
      describes: { query: QUERY },
      handle: (request) => this.#run(request, (all, volume) => all.hold(volume)).then(() => empty()),
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/client/volume/:name/hold',
      methods: ['DELETE'],
      summary: 'Release a held host volume.',
      describes: { query: QUERY },
      handle: (request) => this.#run(request, (all, volume) => all.release(volume)).then(() => empty()),
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/client/volume/:name/archive',
      methods: ['GET'],
      summary: 'Download the files of a host volume as a tar archive, which a report in JSON follows.',
      revealsSecrets: true,
      describes: {
        query: {
          ...QUERY,
          copies: { ...TEXT, description: 'ALLOCATION/PATH: files in its `alloc` that replace those of the volume.' },
          since: { ...INTEGER, description: 'Of a held volume, only the changes since this time in milliseconds.' },
        },
        reply: ARCHIVE,
      },
      parameters: (query, path) => {
        const [allocId = '', ...names] = query.get('copies').split('/');
        const since = query.get('since');
        if (!/^\d{0,15}$/.test(since)) throw agentError('VOLUME_TRANSFER_REFUSED', 'since must be an integer');
        const copies = allocId === '' ? undefined : { allocId, path: names.join('/') };
        return { ...targetOf(query, path), copies, sinceMs: since === '' ? undefined : Number(since) };
      },
      handle: async (request) => {
        const archive = await this.#run(request, (all, volume) => all.read(volume, request.parameters));
        return chunks(archive, { 'Content-Type': ARCHIVE.media });
      },
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/client/volume/:name/archive',
      methods: ['PUT', 'POST'],
      summary: 'Replace the files of a held host volume with those of a tar archive, all at once.',
      body: ARCHIVE_BODY,
      describes: { query: { ...QUERY, chown: { ...FLAG, description: 'Gives all files the owner of the volume.' } } },
      parameters: (query, path) => ({ ...targetOf(query, path), takesOwner: flagParameter(query, 'chown') }),
      handle: async (request) => {
        const options = { ...request.parameters, signal: request.signal };
        await this.#run(request, async (all, volume) => all.write(volume, await ARCHIVE_BODY.read(request), options));
        return empty();
      },
    }),
    defineRoute({
      ...COMMON,
      path: '/v1/client/volume/:name/archive',
      methods: ['DELETE'],
      summary: 'Give a held host volume the files that a dump has replaced, if that dump has not been loaded.',
      describes: { query: QUERY },
      handle: (request) => this.#run(request, (all, volume) => all.revert(volume)).then(() => empty()),
    }),
  ];
  readonly #transfers: () => VolumeTransfers;

  constructor(transfers: () => VolumeTransfers) {
    this.#transfers = transfers;
  }

  /**
   * A caller who may run commands in a job with the volume can reach its files anyway. That does not hold for a
   * directory of the node, in which the agent can read and write more than a task.
   */
  async #run<T>(
    request: ApiRequest<VolumeTarget>,
    work: (transfers: VolumeTransfers, volume: LocalVolume) => Promise<T>,
  ): Promise<T> {
    const { name, volumeId } = request.parameters;
    const transfers = this.#transfers();
    const volume = transfers.find(name);
    const namespace = volume?.isPrivate === true ? volume.created?.namespace : undefined;
    if (volume !== undefined && namespace === undefined) await MANAGE.authorize(request);
    for (const permission of [SUBMIT, EXEC]) await permission.authorize(request, namespace ?? '*');
    await MOUNT.authorize(request, name);
    if (volume === undefined || (volume.created?.id ?? '') !== volumeId)
      throw agentError('VOLUME_TRANSFER_REFUSED', 'the node does not have the volume, or its directory is missing');
    return work(transfers, volume).catch((error: unknown) => {
      throw isSteppeError(error, 'CLIENT_VOLUME_REFUSED')
        ? agentError('VOLUME_TRANSFER_REFUSED', error.message)
        : error;
    });
  }
}
