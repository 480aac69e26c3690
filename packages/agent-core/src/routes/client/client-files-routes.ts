import type { AllocFiles, ClientRuntime } from '@steppe/client';
import type { Allocation } from '@steppe/domain';
import {
  defineRoute,
  json,
  type ApiRequest,
  type HttpRouteContribution,
  type PathParameters,
  type Query,
} from '@steppe/http';
import { checkedLater, flagParameter, type Permission } from '@steppe/http/internal';
import { FLAG, listOf, oneOf, TEXT } from '@steppe/http/schema';
import type { Clock } from '@steppe/runtime';
import { isSteppeError } from '@steppe/values';
import { agentError } from '../errors.js';
import { encodeFileInfo, FILE_INFO } from '../schemas/allocation-usage.js';
import { FRAMES_OR_TEXT } from '../schemas/streams.js';
import { allocationPermission, READ_JOB } from './allocation-target.js';
import { byteStream, followed, markReset } from './file-stream.js';
import { followLogChanges } from './log-changes.js';
import { requireAllocation } from './require-allocation.js';

export interface ClientFilesRoutesDeps {
  readonly client: () => ClientRuntime;
  readonly clock: Clock;
}

interface AllocationTarget {
  readonly id: string;
}

const ALLOCATION_NODE = { kind: 'allocation', id: ({ id }: AllocationTarget): string => id } as const;
const READ_FS = allocationPermission('read-fs');
const READ_LOGS = allocationPermission('read-fs', 'read-logs');

const PATH = { path: { ...TEXT, isRequired: true } };
const COUNT = { type: 'integer', minimum: 0 };
const PLAIN = { plain: { ...FLAG, description: 'Whether to send the content as text, without frames.' } };
const RANGE = {
  origin: { ...oneOf('start', 'end'), description: 'Where `offset` counts from. Default: `start`.' },
  offset: COUNT,
};
const CONTENT = { media: 'text/plain' };

/** `/v1/client/fs/*`: files and logs of an allocation. Handled by the node of the allocation. */
export class ClientFilesRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #deps: ClientFilesRoutesDeps;

  constructor(deps: ClientFilesRoutesDeps) {
    this.#deps = deps;
    const { clock } = deps;
    const common = {
      methods: ['GET'],
      cors: true,
      confidential: true,
      commonParameters: true,
      answeredBy: ALLOCATION_NODE,
      validateFirst: true,
    } as const;
    this.routes = [
      defineRoute({
        ...common,
        path: '/v1/client/fs/logs/:id',
        revealsSecrets: true,
        summary: 'Read or follow the output of a task.',
        describes: {
          query: {
            task: { ...TEXT, isRequired: true },
            type: { ...oneOf('stdout', 'stderr'), isRequired: true },
            follow: FLAG,
            file: {
              ...COUNT,
              description: 'Resumes at `offset` in the log file with this number, or with the next file if it is gone.',
            },
            timestamps: {
              ...FLAG,
              description: 'Whether each frame has the `Time` at which its data was written, where that is known.',
            },
            ...PLAIN,
            ...RANGE,
          },
          reply: FRAMES_OR_TEXT,
        },
        acl: checkedLater(READ_LOGS),
        parameters: (query, path) => ({ ...allocationTarget(path), ...logParameters(query) }),
        handle: async (request) => {
          const { id: _, plain, ...wanted } = request.parameters;
          const files = await this.#require(request, READ_LOGS);
          // Must be checked before the reply begins.
          if (!files.hasTask(wanted.task)) throw agentError('ALLOC_LOG_TASK_UNKNOWN', wanted.task);
          return followed((signal) => markReset(files.logs(wanted, { signal }), wanted.from?.number), {
            plain,
            follow: wanted.follow,
            clock,
          });
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/steppe/client/log-changes/:id',
        cors: false,
        summary: 'Follow which logs change among the allocations with the same job and node as this one.',
        describes: {
          query: { follow: FLAG },
          reply: FRAMES_OR_TEXT.filter(({ media }) => media === 'application/json'),
        },
        acl: checkedLater(READ_LOGS, READ_JOB),
        parameters: (query, path) => ({ ...allocationTarget(path), follow: flagParameter(query, 'follow') }),
        handle: async (request) => {
          const allocation = await requireAllocation(deps.client(), request, READ_LOGS);
          // The reply reveals the IDs of other allocations.
          await READ_JOB.authorize(request, allocation.namespace);
          const { follow } = request.parameters;
          const list = () => filesOfJob(deps.client(), allocation);
          return followed((signal) => followLogChanges(list, { follow, clock, signal }), {
            plain: false,
            follow,
            clock,
          });
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/fs/stream/:id',
        revealsSecrets: true,
        summary: 'Read and follow a file of an allocation.',
        describes: {
          query: { ...PATH, follow: { ...FLAG, description: 'Default: `true`.' }, ...PLAIN, ...RANGE },
          reply: FRAMES_OR_TEXT,
        },
        acl: checkedLater(READ_FS),
        parameters: (query, path) => ({
          ...allocationTarget(path),
          path: pathParameter(query),
          follow: flagParameter(query, 'follow', true),
          plain: flagParameter(query, 'plain'),
          ...rangeParameters(query),
        }),
        handle: async (request) => {
          const { id: _, plain, ...wanted } = request.parameters;
          const files = await this.#require(request, READ_FS);
          await requireFile(files, wanted.path).catch((error: unknown) => {
            // Only this route responds with 400, as in Nomad.
            throw isSteppeError(error, 'CLIENT_FILE_NOT_FOUND')
              ? agentError('ALLOC_FILE_MISSING', error.message)
              : error;
          });
          return followed((signal) => files.stream(wanted, { signal }), { plain, follow: wanted.follow, clock });
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/fs/cat/:id',
        revealsSecrets: true,
        summary: 'Read a file of an allocation.',
        describes: { query: PATH, reply: CONTENT },
        acl: checkedLater(READ_FS),
        parameters: (query, path) => ({ ...allocationTarget(path), path: pathParameter(query) }),
        handle: async (request) => {
          const files = await this.#require(request, READ_FS);
          const { path } = request.parameters;
          await requireFile(files, path);
          return byteStream(() => files.read(path));
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/fs/readat/:id',
        revealsSecrets: true,
        summary: 'Read part of a file of an allocation.',
        describes: {
          query: {
            ...PATH,
            offset: COUNT,
            limit: { ...COUNT, description: 'Number of bytes. Default: up to the end.' },
          },
          reply: CONTENT,
        },
        acl: checkedLater(READ_FS),
        parameters: (query, path) => ({
          ...allocationTarget(path),
          path: pathParameter(query),
          offset: countParameter(query, 'offset'),
          ...limitParameter(query),
        }),
        handle: async (request) => {
          const files = await this.#require(request, READ_FS);
          const { path, ...range } = request.parameters;
          await requireFile(files, path);
          return byteStream(() => files.read(path, range));
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/fs/stat/:id',
        summary: 'Read the metadata of a file of an allocation.',
        describes: { query: PATH, reply: FILE_INFO },
        acl: checkedLater(READ_FS),
        parameters: (query, path) => ({ ...allocationTarget(path), path: pathParameter(query) }),
        handle: async (request) => {
          const files = await this.#require(request, READ_FS);
          return json(encodeFileInfo(await files.stat(request.parameters.path)));
        },
      }),
      defineRoute({
        ...common,
        path: '/v1/client/fs/ls/:id',
        summary: 'List the files in a directory of an allocation.',
        describes: { query: { path: { ...TEXT, description: 'Default: `/`.' } }, reply: listOf(FILE_INFO) },
        acl: checkedLater(READ_FS),
        parameters: (query, path) => ({ ...allocationTarget(path), path: query.get('path') || '/' }),
        handle: async (request) => {
          const files = await this.#require(request, READ_FS);
          return json((await files.list(request.parameters.path)).map(encodeFileInfo));
        },
      }),
    ];
  }

  async #require(request: ApiRequest<AllocationTarget>, permission: Permission<string>): Promise<AllocFiles> {
    const { id } = await requireAllocation(this.#deps.client(), request, permission);
    return this.#deps.client().files(id);
  }
}

const filesOfJob = (client: ClientRuntime, { namespace, jobId }: Allocation): ReadonlyMap<string, AllocFiles> =>
  new Map(
    client
      .allocations()
      .filter(({ allocation }) => allocation.namespace === namespace && allocation.jobId === jobId)
      .map(({ allocation: { id } }) => [id, client.files(id)]),
  );

/** Must be checked before the first byte is sent, because errors can only interrupt the reply afterwards. */
async function requireFile(files: AllocFiles, path: string): Promise<void> {
  if ((await files.stat(path)).isFolder) throw agentError('ALLOC_FILE_IS_FOLDER', path);
}

function allocationTarget(path: PathParameters): AllocationTarget {
  const id = (path['id'] ?? '').toLowerCase();
  if (id === '') throw agentError('ALLOC_ID_MISSING');
  return { id };
}

function pathParameter(query: Query): string {
  const path = query.get('path');
  if (path === '') throw agentError('ALLOC_PATH_MISSING');
  return path;
}

function logParameters(query: Query) {
  const task = query.get('task');
  if (task === '') throw agentError('ALLOC_TASK_MISSING');
  const type = query.get('type');
  if (type !== 'stdout' && type !== 'stderr') throw agentError('ALLOC_LOG_TYPE_INVALID');
  const follow = flagParameter(query, 'follow');
  const plain = flagParameter(query, 'plain');
  const range = rangeParameters(query);
  const from = query.get('file') === '' ? undefined : { number: countParameter(query, 'file'), size: range.offset };
  if (from !== undefined && range.origin === 'end') throw agentError('ALLOC_ORIGIN_CONFLICT');
  const timestamps = flagParameter(query, 'timestamps');
  if (timestamps && plain) throw agentError('ALLOC_TIMESTAMPS_CONFLICT');
  return { task, type, follow, plain, timestamps, ...range, ...(from && { from }) } as const;
}

function rangeParameters(query: Query) {
  const origin = query.get('origin') || 'start';
  if (origin !== 'start' && origin !== 'end') throw agentError('ALLOC_ORIGIN_INVALID');
  return { origin, offset: countParameter(query, 'offset') } as const;
}

function countParameter(query: Query, name: string): number {
  const text = query.get(name) || '0';
  if (!/^\d{1,15}$/.test(text)) throw agentError('ALLOC_COUNT_INVALID', name, text);
  return Number(text);
}

/** Nomad: a limit of 0 or less reads to the end. */
function limitParameter(query: Query): { readonly limit?: number } {
  if (/^(-\d{1,15}|0*)$/.test(query.get('limit'))) return {};
  return { limit: countParameter(query, 'limit') };
}
