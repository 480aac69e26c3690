// This module has the warnings about a change that need more information than the app's state.
import type { App } from '@steppe/api';
import { goQuote, similarWord } from '@steppe/values';
import type { AppChoice } from '../choice/app-choice.js';
import type { AppState } from '../record/app-state.js';

/** Warns about scaled counts that the next deployment will reset, because `package.json` sets others. */
export const countWarnings = ({ settings }: AppChoice, counts: Readonly<Record<string, number>>): readonly string[] =>
  Object.entries(counts).flatMap(([name, count]) => {
    const process = name === 'web' ? settings : settings.processes?.[name];
    return typeof process === 'object' && (process.count ?? count) !== count
      ? `the next deployment returns ${name} to the count ${process.count} of package.json`
      : [];
  });

/**
 * Builds the warning for values that are set for an app that does not exist. That is allowed before the first
 * deployment, so a mistyped name causes no error.
 * @param apps - the apps of the namespace, among which similar names are suggested
 */
export function describeAbsence({ name, namespace }: AppState, apps: readonly Pick<App, 'Name'>[]): string {
  const similar = apps.filter(({ Name }) => Name !== name && similarWord(name, [Name]) !== undefined);
  const names = similar.map(({ Name }) => goQuote(Name)).join(' or ');
  return `no app "${name}" exists in the namespace "${namespace}", so nothing gets the values now${names === '' ? '' : `; did you mean ${names}?`}`;
}
