import type { ApiClient, RequestOptions, RequestParameters } from '@steppe/api';
import type { Command } from './command.js';
import { evenPrefix } from './id-lookup.js';

/** Objects that agents list by their names or ids. */
export interface ListedKind {
  readonly name: string;
  /** Route of the list; most take a `prefix`. */
  readonly path: string;
  /** Whether objects are found by a UUID. */
  readonly isUuid: boolean;
  /** Parameters that select the kind on a route for several. */
  readonly query?: RequestParameters;
  /** Key of the list in the response; by default the response is the list. */
  readonly within?: string;
  /** Key of the list in each row, if the rows contain further lists. */
  readonly withinRows?: string;
}

/** A kind whose objects `steppe status` can show. */
export interface ShownKind extends ListedKind {
  readonly load: () => Promise<Command>;
}

export const JOB: ShownKind = {
  name: 'job',
  path: '/v1/jobs',
  isUuid: false,
  load: async () => (await import('../job/job-status.js')).jobStatus,
};

export const SHOWN_KINDS: readonly ShownKind[] = [
  JOB,
  {
    name: 'allocation',
    path: '/v1/allocations',
    isUuid: true,
    load: async () => (await import('../alloc/alloc-status.js')).allocStatus,
  },
  {
    name: 'evaluation',
    path: '/v1/evaluations',
    isUuid: true,
    load: async () => (await import('../eval/eval-status.js')).evalStatus,
  },
  {
    name: 'deployment',
    path: '/v1/deployments',
    isUuid: true,
    load: async () => (await import('../deployment/deployment-status.js')).deploymentStatus,
  },
  {
    name: 'node',
    path: '/v1/nodes',
    isUuid: true,
    load: async () => (await import('../node/node-status.js')).nodeStatus,
  },
  {
    name: 'namespace',
    path: '/v1/namespaces',
    isUuid: false,
    load: async () => (await import('../namespace/namespace.js')).namespaceStatus,
  },
  {
    name: 'node pool',
    path: '/v1/node/pools',
    isUuid: false,
    load: async () => (await import('../node/node-pool.js')).nodePoolInfo,
  },
];

interface RowWire {
  readonly AccessorID?: string;
  readonly ID?: string;
  readonly Name?: string;
  readonly Path?: string;
  readonly KeyID?: string;
  readonly ServiceName?: string;
}

interface Names {
  readonly names: readonly string[];
  /** Whether the list has further pages. */
  readonly hasMore: boolean;
}

/** Ids or names of one kind that start with the prefix. */
export async function namesOf(
  client: ApiClient,
  { path, isUuid, within, withinRows, query: ofKind = {} }: ListedKind,
  prefix: string,
  { query = {}, ...options }: RequestOptions & { readonly query?: RequestParameters } = {},
): Promise<Names> {
  // A text that is not hexadecimal cannot match a UUID.
  if (isUuid && !/^[0-9a-f]{0,32}$/i.test(prefix.replaceAll('-', ''))) return { names: [], hasMore: false };
  const shown = isUuid ? prefix.toLowerCase() : prefix;
  const page = await client.page(
    path,
    { ...(isUuid ? client.anyNamespace : {}), ...ofKind, ...query, prefix: isUuid ? evenPrefix(prefix) : prefix },
    options,
  );
  const list = within === undefined ? page.value : (page.value as Readonly<Record<string, unknown>>)[within];
  const rows = (
    withinRows === undefined
      ? list
      : (list as readonly Readonly<Record<string, unknown>>[]).flatMap((row) => row[withinRows])
  ) as readonly (RowWire | string)[];
  const names = rows.map((row) => (typeof row === 'string' ? row : nameOf(row)));
  return { names: names.filter((name) => name.startsWith(shown)), hasMore: page.nextToken !== undefined };
}

const nameOf = ({ AccessorID, ID, KeyID, Name, Path, ServiceName }: RowWire): string =>
  AccessorID ?? ID ?? KeyID ?? Name ?? Path ?? ServiceName ?? '';
