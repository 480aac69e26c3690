import { compareVersionTexts } from '@steppe/domain/internal';
import { oneLine } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import type { JobsCheck } from './check-jobs.js';
import type { AgentCheck } from './check-machine.js';
import type { Note } from './note.js';
import { MACHINE_NOTES } from './notes.js';

const MAX_NAMES = 10;

/** @param from - `undefined` if the earlier version is not known */
const isDue = ({ version, isGeneral = false }: Note<never>, from: string | undefined): boolean =>
  !isGeneral || (from !== undefined && compareVersionTexts(from, version) < 0);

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
      return item(`${subject} (since ${note.version})`, note.text);
    }),
  ]);

export const jobItems = ({ concerned }: JobsCheck, from: string | undefined): readonly string[] =>
  [...concerned].flatMap(([note, names]) => {
    if (names.length === 0 || !isDue(note, from)) return [];
    const limit = note.needsAction === true ? names.length : MAX_NAMES;
    const more = names.length > limit ? ` and ${names.length - limit} more` : '';
    const subject = `job${names.length === 1 ? '' : 's'} ${names.toSorted().slice(0, limit).join(', ')}${more}`;
    return item(`${subject} (since ${note.version})`, note.text);
  });
