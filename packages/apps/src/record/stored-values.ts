// Each value is stored as an item of the app's variable. A key never gets another value, so every release keeps the
// values that it had.
import { splitStored, variablePath } from '@steppe/domain/apps/internal';
import { Secret } from '@steppe/values';
import { appError } from '../errors.js';
import { frameworkNamed } from '../project/frameworks.js';
import { isEmbedded } from '../project/value-warnings.js';
import { TERMS, type Terms } from '../terms.js';
import type { Strings } from './app-spec.js';
import { requireKnown, type AppState } from './app-state.js';

/** An item's key consists of the environment variable's name and the time at which it got this value. */
export const ITEM_KEY = /^([\w.-]+)-(\d{13})$/;

export type Values = ReadonlyMap<string, string>;
export type Items = Readonly<Record<string, Secret>>;

/** Maps the name of each current value to the key of its item. */
export function currentKeys({ name, job, spec, record }: AppState): Strings {
  if (spec !== undefined) return spec.runtime.storedKeys;
  if (job === undefined)
    return Object.fromEntries(
      Object.entries(record.InitialValues).filter(([each, key]) => ITEM_KEY.exec(key)?.[1] === each),
    );
  // All tasks are searched, because the user may have added others to an exported job.
  const tasks = job.TaskGroups?.flatMap(({ Tasks }) => Tasks ?? []) ?? [];
  return splitStored(tasks.find(({ Secrets }) => Secrets?.some(({ Path }) => Path === variablePath(name)))?.Env).keys;
}

/**
 * Checks the names and types of values.
 * @throws APP_SETTING_INVALID
 */
export function checkValues(values: Values, terms: Terms): void {
  for (const [name, value] of values) {
    if (name === 'PORT')
      throw appError('APP_SETTING_INVALID', `The job sets PORT. ${terms.staticPort} chooses a static port`);
    if (!/^[\w.-]+$/.test(name) || typeof value !== 'string')
      throw appError(
        'APP_SETTING_INVALID',
        'Each value must be a string, with a name of letters, digits and underscores',
      );
  }
}

/** Gives each changed value a new item. @throws APP_SETTING_INVALID */
export function assignItems(app: AppState, values: Values): { readonly keys: Strings; readonly items: Items } {
  const { items: stored = {}, readAtMs, caller } = app;
  // Concurrent commands can store one value under two keys. The key that the app uses is sorted last, so that it wins.
  const current = new Set(Object.values(currentKeys(app)));
  const known = new Map(
    Object.entries(stored)
      .toReversed()
      .toSorted(([a], [b]) => Number(current.has(a)) - Number(current.has(b)))
      .map(([key, value]) => [`${ITEM_KEY.exec(key)?.[1]}=${value.reveal()}`, key]),
  );
  checkValues(values, TERMS[caller]);
  const all = Array.from(values, ([name, value]) => ({
    name,
    value,
    key: known.get(`${name}=${value}`) ?? `${name}-${readAtMs}`,
  }));
  return {
    keys: Object.fromEntries(all.map(({ name, key }) => [name, key])),
    items: Object.fromEntries(all.map(({ key, value }) => [key, new Secret(value)])),
  };
}

/**
 * Returns the values with these keys, or `undefined` if the token may not read them.
 * @throws APP_REFUSED if the variable has lost some of them
 */
export function valuesAt({ name, items, caller }: AppState, keys: Strings): Values | undefined {
  if (items === undefined) return Object.keys(keys).length === 0 ? new Map() : undefined;
  const lost = Object.entries(keys).flatMap(([each, key]) => (Object.hasOwn(items, key) ? [] : each));
  if (lost.length > 0)
    throw appError(
      'APP_REFUSED',
      `The variable ${variablePath(name)} has lost the stored ${lost.join(', ')}. Pass all values with ${TERMS[caller].values}; ${TERMS[caller].replacesValues} gives up the others.`,
    );
  return new Map(Object.entries(keys).map(([each, key]) => [each, items[key]?.reveal() ?? '']));
}

/** @throws APP_REFUSED */
export function requireValues(app: AppState, keys: Strings): Values {
  const values = valuesAt(app, keys);
  if (values !== undefined) return values;
  throw appError('APP_REFUSED', `Error reading the variable ${variablePath(app.name)}: Permission denied`);
}

/**
 * Lists an app's values. Any value can be a secret, so without `revealsAll` only `NODE_ENV` and the values that the
 * build makes public are shown, and the others are `undefined`.
 * @throws APP_NOT_FOUND, APP_REFUSED
 */
export function listValues(app: AppState, revealsAll: boolean): readonly (readonly [string, string | undefined])[] {
  requireKnown(app);
  const keys = currentKeys(app);
  const shown = Object.entries(keys).filter(
    ([name]) => revealsAll || name === 'NODE_ENV' || isEmbedded(name, frameworkNamed(app.spec?.framework)),
  );
  const values = requireValues(app, Object.fromEntries(shown));
  return Object.keys(keys)
    .toSorted()
    .map((name) => [name, values.get(name)]);
}
