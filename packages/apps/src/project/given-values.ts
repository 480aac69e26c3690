// How the values that a deployment is given combine with those that its app has.
import { appError } from '../errors.js';
import type { AppState } from '../record/app-state.js';
import { assignItems, currentKeys, ITEM_KEY, requireValues, type Values } from '../record/stored-values.js';
import type { Strings } from '../record/app-spec.js';
import { TERMS } from '../terms.js';
import type { BuildRequest } from './project-build.js';

type Given = Pick<BuildRequest, 'values' | 'replacesValues'>;

/** The keys of the stored values that a deployment leaves as they are. */
const keptKeys = (app: AppState, { values, replacesValues }: Given): Strings =>
  Object.fromEntries(
    Object.entries(currentKeys(app)).filter(([name]) => replacesValues !== true && values?.has(name) !== true),
  );

/** All values of the release; `undefined` if none are given. @throws APP_REFUSED, APP_SETTING_INVALID */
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

/** Whoever deletes a line of a file may expect its value to go. @returns a warning */
export function describeKeptValues(app: AppState, given: Given): readonly string[] {
  const kept = given.values === undefined ? [] : Object.keys(keptKeys(app, given));
  // An app without the record may have got any value in that way.
  const names = kept.filter((name) => app.job !== undefined && (app.spec?.givenNames?.includes(name) ?? true));
  const { givenValues, replacesValues } = TERMS[app.caller];
  return names.length === 0
    ? []
    : [
        `the app keeps ${names.join(', ')}, which ${givenValues} does not set. \`steppe app env unset\` or ${replacesValues} removes values`,
      ];
}

/** A file that still has the old password would undo its change. @throws APP_REFUSED */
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
