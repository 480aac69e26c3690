import { UnexpectedResponse, type ApiClient } from '@steppe/api';
import { statusOf, unlessMissing } from '@steppe/api/internal';
import { variablePath } from '@steppe/domain/apps/internal';
import { withErrorPrefix } from '@steppe/values/internal';
import { isDeepStrictEqual } from 'node:util';
import { appError } from '../errors.js';
import type { BatchJob } from '../jobs/batch-jobs.js';
import type { ReleaseAction } from '../plan/plan.js';
import { PART_NAME } from '../project/package-settings.js';
import { listParts } from '../record/app-parts.js';
import type { Strings } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { ITEM_KEY, requireValues, type Items } from '../record/stored-values.js';
import { TERMS } from '../terms.js';

/** A job that refers to a new item may be about to be registered, by another deployment or from `-output`. */
const GRACE_MS = 3_600_000;
/** Drops the items that no job refers to. */
export const withoutUnused = (stored: Strings, used: ReadonlySet<string>, nowMs: number): Strings =>
  Object.fromEntries(
    Object.entries(stored).filter(
      ([key]) => used.has(key) || nowMs - Number(ITEM_KEY.exec(key)?.[2] ?? nowMs) < GRACE_MS,
    ),
  );

/** Stores the values of a release in the variables that its tasks can read. */
export async function storeValues(
  client: ApiClient,
  app: AppState,
  { spec, items, revertOf, keepsValues = false }: ReleaseAction,
  batch: readonly BatchJob[],
): Promise<void> {
  await addItems(client, app, variablePath(app.name), revealed(items));
  // The processes of an earlier version still have theirs.
  const processes =
    revertOf === undefined || keepsValues ? spec.processes.filter(({ name }) => PART_NAME.test(name)) : [];
  const paths = [
    ...processes.map(({ name }) => variablePath(app.name, name)),
    ...batch.map(({ variable }) => variable),
  ];
  await copyValues(client, { ...app, items: app.items && { ...app.items, ...items } }, spec.runtime.storedKeys, paths);
}

export async function storeInitialValues(
  client: ApiClient,
  app: AppState,
  { keys, items }: { readonly keys: Strings; readonly items: Items },
): Promise<void> {
  const { name, record } = app;
  const { since, again } = TERMS[app.caller];
  await addItems(client, app, variablePath(name), revealed(items));
  await client
    .put('/v1/steppe/app/{name}', { name, cas: record.ModifyIndex }, { InitialValues: keys })
    .catch((cause: unknown) => {
      throw statusOf(cause) === 409
        ? appError('APP_CHANGED', `The app has changed ${since}; ${again}`, { cause })
        : cause;
    });
}

/** Copies the items with these keys to the variables of other tasks. */
export async function copyValues(
  client: ApiClient,
  app: AppState,
  keys: Strings,
  paths: readonly string[],
): Promise<void> {
  for (const path of paths.filter((each) => each !== variablePath(app.name))) {
    const values = requireValues(app, keys);
    await addItems(
      client,
      app,
      path,
      Object.fromEntries(Object.entries(keys).map(([name, key]) => [key, values.get(name) ?? ''])),
    );
  }
}

const revealed = (items: Items): Strings =>
  Object.fromEntries(Object.entries(items).map(([key, value]) => [key, value.reveal()]));

async function addItems(client: ApiClient, app: AppState, path: string, added: Strings): Promise<void> {
  if (Object.keys(added).length === 0) return;
  await withErrorPrefix(`Error storing the variable ${path}: `, async () => {
    const variable = await unlessMissing(client.get('/v1/var/{path}', { path }));
    const stored = variable?.Items ?? {};
    const used = await findUsed(
      client,
      app,
      Object.keys(stored).filter((key) => !Object.hasOwn(added, key)),
    );
    const items = { ...withoutUnused(stored, used, Date.now()), ...added };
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
async function findUsed(
  client: ApiClient,
  { name: app, record }: AppState,
  keys: readonly string[],
): Promise<ReadonlySet<string>> {
  if (keys.length === 0) return new Set();
  // A launch that has ended never starts again.
  const parts = (await listParts(client, app)).filter(({ ParentID, Status }) => ParentID === '' || Status !== 'dead');
  const histories = await Promise.all(
    [app, ...parts.map(({ ID }) => ID)].map((id) => unlessMissing(client.get('/v1/job/{id}/versions', { id }))),
  );
  const text = JSON.stringify([histories, record.InitialValues]);
  return new Set(keys.filter((key) => text.includes(key)));
}
