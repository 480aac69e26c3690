// Warnings about a change that need more than the state of its app.
import type { App } from '@steppe/api';
import { goQuote, similarWord } from '@steppe/values';
import type { AppChoice } from '../choice/app-choice.js';
import type { AppState } from '../record/app-state.js';

/** The counts of a scaling that `package.json` will undo. */
export const judgeCounts = ({ settings }: AppChoice, counts: Readonly<Record<string, number>>): readonly string[] =>
  Object.entries(counts).flatMap(([name, count]) => {
    const process = name === 'web' ? settings : settings.processes?.[name];
    return typeof process === 'object' && (process.count ?? count) !== count
      ? `the next deployment returns ${name} to the count ${process.count} of package.json`
      : [];
  });

/** Values can be set before the first deployment, so a mistyped name is no error. @param apps - those of its namespace */
export function describeAbsence({ name, namespace }: AppState, apps: readonly Pick<App, 'Name'>[]): string {
  const similar = apps.filter(({ Name }) => Name !== name && similarWord(name, [Name]) !== undefined);
  const names = similar.map(({ Name }) => goQuote(Name)).join(' or ');
  return `no app "${name}" exists in the namespace "${namespace}", so nothing gets the values now${names === '' ? '' : `; did you mean ${names}?`}`;
}
