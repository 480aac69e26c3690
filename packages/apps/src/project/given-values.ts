// This module merges the values that are given to a deployment with the app's stored values.
import { appError } from '../errors.js';
import type { AppState } from '../record/app-state.js';
import { assignItems, currentKeys, ITEM_KEY, requireValues, type Values } from '../record/stored-values.js';
import type { Strings } from '../record/app-spec.js';
import { TERMS } from '../terms.js';
import type { BuildRequest } from './project-build.js';

type Given = Pick<BuildRequest, 'values' | 'replacesValues'>;

/** Returns the keys of the stored values that a deployment leaves unchanged. */
const keptKeys = (app: AppState, { values, replacesValues }: Given): Strings =>
  Object.fromEntries(
    Object.entries(currentKeys(app)).filter(([name]) => replacesValues !== true && values?.has(name) !== true),
  );

/**
 * Returns all values of the new release, or `undefined` if the deployment is given none.
 * @throws APP_REFUSED, APP_SETTING_INVALID
 */
export function mergeValues(app: AppState, given: Given): Values | undefined {
  const { values, replacesValues } = TERMS[app.caller];
  if (given.values !== undefined) return new Map([...requireValues(app, keptKeys(app, given)), ...given.values]);
  if (given.replacesValues === true) throw appError('APP_SETTING_INVALID', `${replacesValues} needs ${values}`);
  return undefined;
}

export function givenNamesAfter(app: AppState, given: Given): readonly string[] {
  const kept = keptKeys(app, given);
  const earlier = app.spec?.givenNames?.filter((name) => Object.hasOwn(kept, name)) ?? [];
  return [...earlier, ...(given.values?.keys() ?? [])].toSorted();
}

/**
 * Warns about values that an earlier deployment has given and this one omits. A user who deletes a line from a file may
 * expect its value to be removed.
 */
export function describeKeptValues(app: AppState, given: Given): readonly string[] {
  const kept = given.values === undefined ? [] : Object.keys(keptKeys(app, given));
  // If the app has not recorded `givenNames`, any of its values may have come from a deployment.
  const names = kept.filter((name) => app.job !== undefined && (app.spec?.givenNames?.includes(name) ?? true));
  const { givenValues, replacesValues } = TERMS[app.caller];
  return names.length === 0
    ? []
    : [
        `the app keeps ${names.join(', ')}, which ${givenValues} does not set. \`steppe app env unset\` or ${replacesValues} removes values`,
      ];
}

/**
 * Refuses given values that the app has since replaced. A file with an old password would otherwise undo its rotation.
 * @throws APP_REFUSED
 */
export function refuseStaleValues(app: AppState, { values, replacesValues }: Given): void {
  const { spec } = app;
  if (values === undefined || replacesValues === true || spec === undefined) return;
  const timeOf = (key = ''): number => Number(ITEM_KEY.exec(key)?.[2]);
  const stale = Object.entries(assignItems(app, values).keys)
    .filter(([, key]) => Object.hasOwn(app.items ?? {}, key))
    .filter(([name, key]) => timeOf(key) < timeOf(spec.runtime.storedKeys[name]) && !spec.givenNames?.includes(name))
    .map(([name]) => name);
  if (stale.length === 0) return;
  throw appError(
    'APP_REFUSED',
    `Nothing was deployed, because ${TERMS[app.caller].givenValues} has an earlier value of ${stale.join(', ')}, which has been changed since. Correct it or leave it out there. To return to it, use \`steppe app env set\`.`,
  );
}
