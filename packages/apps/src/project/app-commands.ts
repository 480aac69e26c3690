import { shellWord } from '@steppe/command-line';
import { decodeText } from '@steppe/values';
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { appError } from '../errors.js';
import { isForDevelopment, readStart, type Start } from './entry-point.js';
import { findFramework } from './frameworks.js';
import { PART_NAME, type CronTask, type PackageSettings } from './package-settings.js';
import type { Package } from './packages.js';
import { isBuilt, readLine, writesFiles, type Step } from './start-script.js';

export interface Worker {
  readonly name: string;
  readonly run: string;
  readonly count?: number | undefined;
  readonly cpu?: number | undefined;
  readonly memory?: number | undefined;
}

/** Everything that an app runs. */
export interface AppCommands {
  readonly hasWeb: boolean;
  /** `undefined` if the project has no command for its web process. */
  readonly start: Start | undefined;
  /** What runs on this machine after the build. */
  readonly buildSteps: readonly Step[];
  /** The lines of the release step. */
  readonly release: readonly string[];
  readonly workers: readonly Worker[];
  readonly cron: Readonly<Record<string, CronTask>>;
  readonly warnings: readonly string[];
}

interface Choice {
  /** Whether `-entry` replaces the start script. */
  readonly hasEntry: boolean;
  readonly isLegacy: boolean;
}

/** Combines the settings, the `Procfile` and the start script, in this order. */
export function readCommands(project: Package, settings: PackageSettings, { hasEntry, isLegacy }: Choice): AppCommands {
  const warnings: string[] = [];
  const file = join(project.directory, 'Procfile');
  const follows = existsSync(file) && (settings.procfile ?? !isLegacy);
  if (existsSync(file) && !follows && settings.procfile === undefined)
    warnings.push(
      'the Procfile is not followed. To choose, set "procfile" to true or false under "steppe" in package.json',
    );
  const { web: ofProcfile, release: releaseOfProcfile, ...others } = follows ? readProcfile(file) : {};
  // As on Heroku, the start script is the web process, unless the Procfile runs it as a worker.
  const script = readStart(project)?.steps.at(-1)?.text;
  const isWorkerOnly = Object.values(others).some(
    (line) => script === undefined || readLine(project, line).at(-1)?.text === script,
  );
  const isBuiltApp = script === undefined && findFramework(project) !== undefined;
  const { web = ofProcfile ?? (isWorkerOnly && !hasEntry && !isBuiltApp ? false : undefined) } = settings;
  const { release = releaseOfProcfile, cron = {} } = settings;
  const processes = { ...others, ...settings.processes };
  if ('web' in processes)
    throw appError(
      'APP_PROJECT_INVALID',
      'The command of the web process is the setting "web", and not one of "processes".',
    );
  const workers = Object.entries(processes).map(([name, each]) =>
    typeof each === 'string' ? { name, run: each } : { name, ...each },
  );
  const lines = typeof release === 'string' ? [release] : [];
  if (web === false) {
    if (workers.length + Object.keys(cron).length === 0)
      throw appError(
        'APP_PROJECT_INVALID',
        'With "web": false, the app needs "processes" or "cron" under "steppe" in package.json.',
      );
    return { hasWeb: false, start: undefined, buildSteps: [], release: lines, workers, cron, warnings };
  }

  const start = readStart(project, web);
  const earlier = sortEarlierSteps(
    project,
    start,
    { ...settings, release },
    hasEntry || (isLegacy && web === undefined),
  );
  const all = [...lines, ...earlier.release];
  return {
    hasWeb: true,
    start,
    buildSteps: earlier.buildSteps,
    // An operator in one line must not apply to the lines before it.
    release: all.map((line) => (all.length > 1 && /[|;]/.test(line) ? `(${line})` : line)),
    workers,
    cron,
    warnings: [...warnings, ...earlier.warnings],
  };
}

/** Decides where the commands before the last one of a start script run. @param isReplaced - whether the script does not count */
function sortEarlierSteps(
  project: Package,
  start: Start | undefined,
  { release, volumes = {} }: PackageSettings,
  isReplaced: boolean,
): Pick<AppCommands, 'buildSteps' | 'release' | 'warnings'> {
  const before = start?.steps.slice(0, -1).filter((step) => !isBuilt(project, step) && step.text !== release) ?? [];
  // These may be meant for development, such as the reset of a database.
  const isSkipped = isReplaced || (start !== undefined && isForDevelopment(project, start));
  const pathOf = (...parts: readonly string[]): string => `${posix.resolve('/project', ...parts)}/`;
  const usesVolume = ({ words = [], directory }: Step): boolean =>
    words
      .slice(1)
      .some((word) => Object.values(volumes).some((path) => pathOf(directory, word).startsWith(pathOf(path))));
  // `mkdir` may name other directories beside a volume, so it runs in both places.
  const local = before.filter((step) => writesFiles(step) && (!usesVolume(step) || step.words?.[0] === 'mkdir'));
  const remote = before.filter((step) => !writesFiles(step) || usesVolume(step));
  const describe = (steps: readonly Step[]): string => {
    const [script = ''] = steps[0]?.scripts ?? [];
    return `\`${steps.map(({ text }) => text).join(' && ')}\` of ${script.startsWith('pre') ? `the script "${script}"` : start?.subject}`;
  };
  const setting = 'make it "release" under "steppe" in package.json';
  if (isSkipped || release === false) {
    const isUnexpected = remote.length > 0 && release === undefined;
    const warnings = isUnexpected ? [`${describe(remote)} is not run. To run it before each rollout, ${setting}`] : [];
    return { buildSteps: isSkipped ? [] : local, release: [], warnings };
  }
  const unknown = remote.filter((step) => !usesVolume(step));
  const warning = `${describe(unknown)} runs as the release step, so the files that it writes do not reach the app. If the app needs them, move it to the script "build"; if not, ${setting}`;
  return { buildSteps: local, release: remote.map(lineOf), warnings: unknown.length === 0 ? [] : [warning] };
}

/** A step as a line that needs nothing of its script. */
function lineOf({ text, directory, env }: Step): string {
  const inherited = Object.entries(env).filter(([name]) => !text.includes(`${name}=`));
  const setUp = [
    ...inherited.map(([name, value]) => `export ${name}=${shellWord(value)}`),
    ...(directory === '.' ? [] : [`cd ${shellWord(directory)}`]),
  ];
  return setUp.length === 0 ? text : `(${[...setUp, text].join(' && ')})`;
}

function readProcfile(file: string): Readonly<Record<string, string>> {
  const lines = decodeText(readFileSync(file)).split(/\r\n?|\n/);
  return Object.fromEntries(
    lines.flatMap((line, at) => {
      if (/^(?:#|\/\/|$)/.test(line.trim())) return [];
      const [name = '', command = ''] = [
        line.slice(0, Math.max(0, line.indexOf(':'))),
        line.slice(line.indexOf(':') + 1),
      ].map((each) => each.trim());
      if (!PART_NAME.test(name) || command === '')
        throw appError('APP_PROJECT_INVALID', `Error in ${file}, line ${at + 1}: expected NAME: command`);
      return [[name, command]];
    }),
  );
}
