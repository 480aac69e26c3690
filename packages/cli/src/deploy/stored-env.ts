import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { storedKeysOf, taskOf, unlessMissing } from './deployed-job.js';
import { variablePath } from './job-text.js';

/** A job that refers to a new item may be about to be registered, by another deployment or from `-output`. */
const GRACE_MS = 3_600_000;
/** An item's key is the name of the environment variable, and the time at which it got this value. */
const ITEM_KEY = /^([\w.-]+)-(\d{13})$/;

type Items = Readonly<Record<string, string>>;

/**
 * Gives each changed value a new item, so that every version of the job keeps its values, and drops the unused ones.
 * @param used - the keys that versions of the job refer to
 */
export function mergeItems(
  stored: Items,
  values: ReadonlyMap<string, string>,
  { used, nowMs }: { readonly used: ReadonlySet<string>; readonly nowMs: number },
): { readonly items: Items; readonly keys: Items } {
  const old = Object.entries(stored);
  const items = new Map(
    old.filter(([key]) => used.has(key) || nowMs - Number(ITEM_KEY.exec(key)?.[2] ?? nowMs) < GRACE_MS),
  );
  const keys = new Map<string, string>();
  for (const [name, value] of values) {
    const same = old.find(([key, each]) => each === value && ITEM_KEY.exec(key)?.[1] === name);
    const key = same?.[0] ?? `${name}-${nowMs}`;
    items.set(key, value);
    keys.set(name, key);
  }
  return { items: Object.fromEntries(items), keys: Object.fromEntries(keys) };
}

/** Stores values in the variable of a job's task. @returns the key of each */
export async function storeEnv(client: ApiClient, id: string, values: ReadonlyMap<string, string>): Promise<Items> {
  if (values.size === 0) return {};
  const path = variablePath(id);
  const variable = await unlessMissing(client.get('/v1/var/{path}', { path }));
  const history = await unlessMissing(client.get('/v1/job/{id}/versions', { id }));
  const used = new Set((history?.Versions ?? []).flatMap((job) => Object.values(storedKeysOf(taskOf(job)))));
  const { items, keys } = mergeItems(variable?.Items ?? {}, values, { used, nowMs: Date.now() });
  await client
    .put('/v1/var/{path}', { path, cas: variable?.ModifyIndex ?? 0 }, { Items: items })
    .catch((error: unknown) => {
      // The body of a conflict has the values.
      throw error instanceof UnexpectedResponse && error.status === 409
        ? new Error('it is locked, or has just been changed; try again')
        : error;
    });
  return keys;
}

/** @throws an `Error` if the variable has lost some of these items, unless the token may not read it */
export async function requireItems(client: ApiClient, id: string, keys: Items): Promise<void> {
  if (Object.keys(keys).length === 0) return;
  const path = variablePath(id);
  try {
    const items = (await unlessMissing(client.get('/v1/var/{path}', { path })))?.Items ?? {};
    const lost = Object.entries(keys).flatMap(([name, key]) => (Object.hasOwn(items, key) ? [] : name));
    if (lost.length > 0)
      throw new Error(`The variable ${path} has lost the stored ${lost.join(', ')}. Pass all values with -env-file.`);
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 403) throw error;
  }
}
