import { ApiClient } from '../kit/api-client.js';
import { request } from '../kit/requests.js';

/** An agent of Nomad or Steppe, with a token for it. */
export interface Api {
  readonly url: string;
  readonly token: string;
}

export const read = <T>(api: Api, path: string): Promise<T> => new ApiClient(api.url, api.token).json(path);

export const write = <T>(api: Api, path: string, body: object = {}): Promise<T> =>
  new ApiClient(api.url, api.token).put(path, body);

/** Maps a few items at a time, to stay below the agents' limit of connections. */
export async function mapInGroups<T, R>(items: readonly T[], map: (item: T) => Promise<R>): Promise<readonly R[]> {
  const results: R[] = [];
  for (let at = 0; at < items.length; at += 16) results.push(...(await Promise.all(items.slice(at, at + 16).map(map))));
  return results;
}

type Stub = Readonly<Record<'ID' | 'Name' | 'Namespace' | 'Path' | 'AccessorID', string>>;

/** For each list, the path of an item. */
const LISTS: Readonly<Record<string, (stub: Stub) => string>> = {
  '/v1/namespaces': ({ Name }) => `/v1/namespace/${Name}`,
  '/v1/node/pools': ({ Name }) => `/v1/node/pool/${Name}`,
  '/v1/acl/policies': ({ Name }) => `/v1/acl/policy/${Name}`,
  '/v1/acl/roles': ({ ID }) => `/v1/acl/role/${ID}`,
  '/v1/acl/tokens': ({ AccessorID }) => `/v1/acl/token/${AccessorID}`,
  '/v1/acl/auth-methods': ({ Name }) => `/v1/acl/auth-method/${Name}`,
  '/v1/acl/binding-rules': ({ ID }) => `/v1/acl/binding-rule/${ID}`,
  '/v1/vars?namespace=*': ({ Namespace, Path }) => `/v1/var/${Path}?namespace=${Namespace}`,
  '/v1/volumes?type=host&namespace=*': ({ Namespace, ID }) => `/v1/volume/host/${ID}?namespace=${Namespace}`,
};

/** Every object of the kinds that an import copies, by its path. */
export async function readObjects(api: Api): Promise<Map<string, unknown>> {
  const paths = ['/v1/operator/scheduler/configuration', '/v1/volumes/claims?namespace=*'];
  for (const [list, pathOf] of Object.entries(LISTS)) paths.push(...(await read<Stub[]>(api, list)).map(pathOf));
  for (const { Namespace, ID } of await read<Stub[]>(api, '/v1/jobs?namespace=*')) {
    const path = (route: string): string => `/v1/job/${encodeURIComponent(ID)}${route}?namespace=${Namespace}`;
    const { Versions } = await read<{ readonly Versions: { readonly Version: number }[] }>(api, path('/versions'));
    paths.push(
      path(''),
      path('/versions'),
      ...Versions.map((each) => `${path('/submission')}&version=${each.Version}`),
    );
  }
  const entries = await mapInGroups(paths, async (path): Promise<[string, unknown][]> => {
    const { status, text } = await request(api.url + path, { token: api.token });
    if (status === 404 && path.includes('/submission')) return [];
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    // Times in nanoseconds exceed the precision of a number.
    return [[path, JSON.parse(text.replaceAll(/(?<=[^\\]":)\d{16,}/g, '"$&"'))]];
  });
  return new Map(entries.flat());
}

export interface Difference {
  /** The path of the object, a space, and the field, such as `.TaskGroups.0.Name`. */
  readonly place: string;
  readonly left: unknown;
  readonly right: unknown;
}

/** The fields that differ, and the objects that only one side has. */
export const differences = (left: Map<string, unknown>, right: Map<string, unknown>): readonly Difference[] =>
  [...new Set([...left.keys(), ...right.keys()])].flatMap((path) =>
    compare(`${path} `, left.get(path), right.get(path)),
  );

function compare(place: string, left: unknown, right: unknown): readonly Difference[] {
  if (left === right) return [];
  if (!(isObject(left) && isObject(right)) || Array.isArray(left) !== Array.isArray(right)) {
    return [{ place, left, right }];
  }
  return Object.keys({ ...left, ...right }).flatMap((key) => compare(`${place}.${key}`, left[key], right[key]));
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;
