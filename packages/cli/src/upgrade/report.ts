import { compareVersionTexts, oneLine } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import type { JobsCheck } from './check-jobs.js';
import type { AgentCheck } from './check-machine.js';
import { findDefaultEffects } from './default-effects.js';
import type { Note } from './note.js';
import { MACHINE_NOTES } from './notes.js';

const MAX_NAMES = 10;
const SAFE_DEFAULTS = '0.7.0';

const isBefore = (earlier: string, version: string): boolean => compareVersionTexts(earlier, version) < 0;

/** @param from - `undefined` if the earlier version is not known */
const isRelevant = ({ version, isGeneral = false }: Omit<Note<never>, 'applies'>, from: string | undefined): boolean =>
  !isGeneral || (from !== undefined && isBefore(from, version));

export const oldestOf = (versions: readonly (string | undefined)[]): string | undefined =>
  versions.filter((version) => version !== undefined).toSorted(compareVersionTexts)[0];

const item = (subject: string, text: string): string => `  * ${oneLine(subject)}\n    ${oneLine(text)}\n`;

export const problemItems = (agents: readonly AgentCheck[]): readonly string[] =>
  agents.flatMap(({ subject, problems }) => problems.map((problem) => item(subject, problem)));

/** The entries of a report. */
export interface Items {
  /** The reasons why running work would fail. */
  readonly obstacles: readonly string[];
  readonly notes: readonly string[];
}

/**
 * Collects the report's entries about one agent.
 * @param from - overrides the version that the agent runs
 */
export function agentItems(
  agent: AgentCheck,
  region: JobsCheck | undefined,
  from: string | undefined,
  { environment }: CliIo,
): Items {
  const { subject, loaded, runningVersion, warnings, hasOtherRegions = false } = agent;
  const earlier = from ?? runningVersion;
  const extensionNotes = warnings.map((warning) => item(subject, warning));
  if (loaded === undefined) return { obstacles: [], notes: extensionNotes };
  const since = (version: string) => (text: string) => item(`${subject} (since ${version})`, text);
  const notes = MACHINE_NOTES.filter(
    (note) => isRelevant(note, earlier) && note.applies({ config: loaded.config, environment }),
  ).map(({ version, text }) => since(version)(text));
  const hasDefaults = earlier !== undefined && !isBefore(earlier, SAFE_DEFAULTS);
  const { obstacles = [], changes = [] } = hasDefaults
    ? {}
    : findDefaultEffects(loaded, hasOtherRegions, region?.launched ?? []);
  // Obstacles are only notes if the old defaults are unknown, as for a stopped agent or a development build.
  const [certain, possible] = earlier === undefined || earlier.endsWith('-dev') ? [[], obstacles] : [obstacles, []];
  return {
    obstacles: certain.map(since(SAFE_DEFAULTS)),
    notes: [...extensionNotes, ...notes, ...[...possible, ...changes].map(since(SAFE_DEFAULTS))],
  };
}

export const describeObstacles = (obstacles: readonly string[]): string =>
  obstacles.length > 0 ? `Running work would fail:\n${obstacles.join('')}` : '';

export function jobItems(
  { concerned, versions }: JobsCheck,
  from = oldestOf(versions.map(({ version }) => version)),
): Items {
  const itemsOf = (areObstacles: boolean): readonly string[] =>
    [...concerned].flatMap(([note, names]) => {
      if (names.length === 0 || !isRelevant(note, from) || (note.isObstacle === true) !== areObstacles) return [];
      const limit = note.needsAction === true ? names.length : MAX_NAMES;
      const more = names.length > limit ? ` and ${names.length - limit} more` : '';
      const subject = `job${names.length === 1 ? '' : 's'} ${names.toSorted().slice(0, limit).join(', ')}${more}`;
      return item(`${subject} (since ${note.version})`, note.text);
    });
  return { obstacles: itemsOf(true), notes: itemsOf(false) };
}

export const joinItems = (all: readonly Items[]): Items => ({
  obstacles: all.flatMap(({ obstacles }) => obstacles),
  notes: all.flatMap(({ notes }) => notes),
});
