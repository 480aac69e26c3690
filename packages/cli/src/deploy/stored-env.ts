import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { isDeepStrictEqual } from 'node:util';
import { withErrorPrefix } from '../shared/error-prefix.js';
import { listParts } from './app-parts.js';
import { unlessMissing, variablePath } from './deployed-job.js';

/** A job that refers to a new item may be about to be registered, by another deployment or from `-output`. */
const GRACE_MS = 3_600_000;
/** An item's key is the name of the environment variable, and the time at which it got this value. */
const ITEM_KEY = /^([\w.-]+)-(\d{13})$/;

type Items = Readonly<Record<string, string>>;

/**
 * Gives each changed value a new item, so that every version of the job keeps its values, and drops the unused ones.
 * @param used - the keys that versions of the app's jobs refer to
 */
export function mergeItems(
  stored: Items,
  values: ReadonlyMap<string, string>,
  { used, nowMs }: { readonly used: ReadonlySet<string>; readonly nowMs: number },
): { readonly items: Items; readonly keys: Items } {
  const old = Object.entries(stored);
  const items = withoutUnused(stored, used, nowMs);
  const keys = new Map<string, string>();
  for (const [name, value] of values) {
    const same = old.find(([key, each]) => each === value && ITEM_KEY.exec(key)?.[1] === name);
    const key = same?.[0] ?? `${name}-${nowMs}`;
    items.set(key, value);
    keys.set(name, key);
  }
  return { items: Object.fromEntries(items), keys: Object.fromEntries(keys) };
}

const withoutUnused = (stored: Items, used: ReadonlySet<string>, nowMs: number): Map<string, string> =>
  new Map(
    Object.entries(stored).filter(
      ([key]) => used.has(key) || nowMs - Number(ITEM_KEY.exec(key)?.[2] ?? nowMs) < GRACE_MS,
    ),
  );

/** Stores values in the variable of an app. @returns the key of each */
export async function storeEnv(client: ApiClient, app: string, values: ReadonlyMap<string, string>): Promise<Items> {
  if (values.size === 0) return {};
  let keys: Items = {};
  await changeItems(client, { app, path: variablePath(app) }, (stored, used) => {
    const merged = mergeItems(stored, values, { used, nowMs: Date.now() });
    ({ keys } = merged);
    return merged.items;
  });
  return keys;
}

/** Copies the items with these keys to the variables that the other tasks of an app can read. */
export async function copyItems(client: ApiClient, app: string, keys: Items, paths: readonly string[]): Promise<void> {
  const others = paths.filter((path) => path !== variablePath(app));
  if (others.length === 0 || Object.keys(keys).length === 0) return;
  const values = await withErrorPrefix(`Error reading the variable ${variablePath(app)}: `, () =>
    readValues(client, app, keys),
  );
  const copies = Object.fromEntries(Object.entries(keys).map(([name, key]) => [key, values.get(name) ?? '']));
  for (const path of others) {
    await changeItems(client, { app, path }, (stored, used) => ({
      ...Object.fromEntries(withoutUnused(stored, used, Date.now())),
      ...copies,
    }));
  }
}

function changeItems(
  client: ApiClient,
  { app, path }: { readonly app: string; readonly path: string },
  change: (stored: Items, used: ReadonlySet<string>) => Items,
): Promise<void> {
  return withErrorPrefix(`Error storing the variable ${path}: `, async () => {
    const variable = await unlessMissing(client.get('/v1/var/{path}', { path }));
    const stored = variable?.Items ?? {};
    const items = change(stored, await findUsed(client, app, Object.keys(stored)));
    if (isDeepStrictEqual(items, stored)) return;
    await client
      .put('/v1/var/{path}', { path, cas: variable?.ModifyIndex ?? 0 }, { Items: items })
      .catch((error: unknown) => {
        // The body of a conflict has the values.
        throw error instanceof UnexpectedResponse && error.status === 409
          ? new Error('it is locked, or has just been changed; try again')
          : error;
      });
  });
}

/** The keys that occur anywhere in a version of a job of the app. A job file of the user's can name them in any task or template. */
async function findUsed(client: ApiClient, app: string, keys: readonly string[]): Promise<ReadonlySet<string>> {
  if (keys.length === 0) return new Set();
  // A launch that has ended never starts again.
  const parts = (await listParts(client, app)).filter(({ ParentID, Status }) => ParentID === '' || Status !== 'dead');
  const histories = await Promise.all(
    [app, ...parts.map(({ ID }) => ID)].map((id) => unlessMissing(client.get('/v1/job/{id}/versions', { id }))),
  );
  const text = JSON.stringify(histories);
  return new Set(keys.filter((key) => text.includes(key)));
}

/** The values with these keys. @throws an `Error` if the variable has lost some */
export async function readValues(client: ApiClient, app: string, keys: Items): Promise<Map<string, string>> {
  if (Object.keys(keys).length === 0) return new Map();
  const path = variablePath(app);
  const items = (await unlessMissing(client.get('/v1/var/{path}', { path })))?.Items ?? {};
  const lost = Object.entries(keys).flatMap(([name, key]) => (Object.hasOwn(items, key) ? [] : name));
  if (lost.length > 0)
    throw new Error(`The variable ${path} has lost the stored ${lost.join(', ')}. Pass all values with -env-file.`);
  return new Map(Object.entries(keys).map(([name, key]) => [name, items[key] ?? '']));
}
