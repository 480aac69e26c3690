import type { Agent } from '@steppe/agent';
import { MISSING_TEMPLATE_FUNCTIONS } from '@steppe/domain/internal';
import { JOB_KEY_LIMITS } from '../settings/job-key-limits.js';
import { isJobKey, UNSUPPORTED_SETTINGS } from '../settings/table.js';

type Route = Agent['routes'][number];

/** Whether a route only stands in for a missing feature. */
export const isPlaceholder = ({ summary }: Route): boolean =>
  /^(Not supported|Only in Nomad Enterprise|Answer that there is no)/.test(summary);

const code = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ');

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [`| ${head.join(' | ')} |`, `|${'---|'.repeat(head.length)}`, ...rows.map((row) => `| ${row.join(' | ')} |`)].join(
    '\n',
  );

const asSentence = (note: string): string => `${note.charAt(0).toUpperCase()}${note.slice(1).replace(/\.$/, '')}.`;

/** Configuration files have no block `agent`. */
const asWritten = (key: string): string => key.replace(/^agent\./, '');

const OUTCOMES = ['not placed', 'refused', 'ignored'];

const settingsTable = (isListed: (key: string) => boolean): string =>
  table(
    ['Key', 'Outcome', 'Note'],
    UNSUPPORTED_SETTINGS.filter(({ keys }) => keys.some(isListed))
      .toSorted((a, b) => OUTCOMES.indexOf(a.outcome) - OUTCOMES.indexOf(b.outcome))
      .map(({ keys, outcome, note }) => [code(keys.filter(isListed).map(asWritten)), outcome, asSentence(note)]),
  );

function routeTable(routes: readonly Route[]): string {
  const paths = new Map<string, readonly string[]>();
  for (const { summary, path } of routes.filter(isPlaceholder))
    paths.set(summary, [...(paths.get(summary) ?? []), path]);
  const rows = [...paths].toSorted(([a], [b]) => (a < b ? -1 : 1));
  return table(
    ['Path', 'Answer'],
    rows.map(([summary, each]) => [code(each.toSorted()), summary]),
  );
}

const isAgentKey = (key: string): boolean => key.startsWith('agent.');

const TABLE = /^\|.*(?:\n\|.*)+/gm;

/** Replaces the tables of docs/reference/missing.md. */
export function withMissingTables(page: string, routes: readonly Route[]): string {
  const left = [...missingTables(routes)];
  if (page.match(TABLE)?.length !== left.length)
    throw new Error(`the page of missing features needs ${left.length} tables`);
  return page.replace(TABLE, () => left.shift() ?? '');
}

const missingTables = (routes: readonly Route[]): readonly string[] => [
  settingsTable(isJobKey),
  table(
    ['Use', 'Outcome'],
    JOB_KEY_LIMITS.map(({ use, outcome }) => [use, outcome]),
  ),
  settingsTable((key) => !isJobKey(key) && !isAgentKey(key)),
  table(
    ['Subject', 'Functions'],
    Object.entries(MISSING_TEMPLATE_FUNCTIONS).map(([subject, names]) => [subject, code(names)]),
  ),
  settingsTable(isAgentKey),
  routeTable(routes),
];
