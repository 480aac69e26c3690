import { compareVersionTexts } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import type { JobsCheck } from './check-jobs.js';
import type { AgentCheck } from './check-machine.js';
import { JOB_NOTES, MACHINE_NOTES } from './notes.js';

const MAX_NAMES = 10;
/** The notes of the last release and of this version stay true after the upgrade, so all but the general ones are always shown. */
const RECENT_VERSIONS = new Set(
  [...new Set([...JOB_NOTES, ...MACHINE_NOTES].map(({ version }) => version))].toSorted(compareVersionTexts).slice(-2),
);

type Versioned = Pick<(typeof MACHINE_NOTES)[number], 'version' | 'isGeneral'>;

/** @param from - `undefined` if the earlier version is not known */
const isDue = ({ version, isGeneral = false }: Versioned, from: string | undefined): boolean =>
  (RECENT_VERSIONS.has(version) && !isGeneral) ||
  (from === undefined ? !isGeneral : compareVersionTexts(from, version) < 0);

export const oldestOf = (versions: readonly (string | undefined)[]): string | undefined =>
  versions.filter((version) => version !== undefined).toSorted(compareVersionTexts)[0];

const item = (subject: string, text: string): string => `  * ${oneLine(subject)}\n    ${oneLine(text)}\n`;

export const problemItems = (agents: readonly AgentCheck[]): readonly string[] =>
  agents.flatMap(({ subject, problems }) => problems.map((problem) => item(subject, problem)));

/** @param from - overrides the versions that the agents run */
export const machineItems = (
  agents: readonly AgentCheck[],
  from: string | undefined,
  { environment }: CliIo,
): readonly string[] =>
  agents.flatMap(({ subject, config, runningVersion, warnings }) => [
    ...warnings.map((warning) => item(subject, warning)),
    ...MACHINE_NOTES.flatMap((note) => {
      if (config === undefined || !isDue(note, from ?? runningVersion) || !note.applies({ config, environment }))
        return [];
      const detail = note.detail?.({ config, environment }) ?? [];
      return item(`${subject} (since ${note.version})`, [note.text, detail].flat().join(' '));
    }),
  ]);

export const shareItems = (excesses: readonly string[]): readonly string[] =>
  excesses.map((excess) =>
    item(
      'the ingress (since 0.6.0)',
      `Upgraded servers leave out the routes that exceed a share. The ${excess} of this version, best before the upgrade.`,
    ),
  );

export const jobItems = ({ concerned }: JobsCheck, from: string | undefined): readonly string[] =>
  [...concerned].flatMap(([note, names]) => {
    if (names.length === 0 || !(note.needsAction ?? isDue(note, from))) return [];
    const limit = note.needsAction === true ? names.length : MAX_NAMES;
    const more = names.length > limit ? ` and ${names.length - limit} more` : '';
    const subject = `job${names.length === 1 ? '' : 's'} ${names.toSorted().slice(0, limit).join(', ')}${more}`;
    return item(`${subject} (since ${note.version})`, note.text);
  });
