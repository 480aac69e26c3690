import { shellWord } from '@steppe/command-line';
import { posix } from 'node:path';
import type { Package } from '#workstation';
import { appError } from '../errors.js';
import {
  chooseBuild,
  buildScriptWarnings,
  buildSettingWarnings,
  stepsOfBuild,
  type BuildCommand,
} from './build-choice.js';
import { commandWarnings } from './development-servers.js';
import { findMain, isForDevelopment, readStart, type Start } from './entry-point.js';
import { findFramework, type Framework } from './frameworks.js';
import type { CronTask, PackageSettings } from './package-settings.js';
import { readProcfile } from './procfile.js';
import { findSiteBuilder } from './site-builders.js';
import { isOfBuildScript, readLine, writesFiles, type Step } from './start-script.js';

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
  /** The command of the web process, or `undefined` if the project has none. */
  readonly start: Start | undefined;
  readonly framework: Framework | undefined;
  /** With `false`, the workspace dependencies are not built either. */
  readonly build: BuildCommand | false | undefined;
  /** These warnings matter only if the build is not skipped. */
  readonly buildWarnings: readonly string[];
  /** The steps that run on this machine after the build. */
  readonly buildSteps: readonly Step[];
  /** The lines of the pre-deploy step. */
  readonly release: readonly string[];
  readonly releaseTimeout?: string | undefined;
  readonly workers: readonly Worker[];
  readonly cron: Readonly<Record<string, CronTask>>;
  readonly backup?: string | undefined;
  readonly warnings: readonly string[];
}

interface Choice {
  /** Whether `-entry` replaces the start script. */
  readonly hasEntry: boolean;
}

/** Combines the settings, the `Procfile` and the start script, in this order. */
export function readCommands(project: Package, settings: PackageSettings, { hasEntry }: Choice): AppCommands {
  const procfile = readProcfile(project.directory, settings.procfile);
  const { web: procfileWeb, release: procfileRelease, ...others } = procfile.commands;
  // As on Heroku, the start script is the web process, unless the Procfile runs it as a worker.
  const script = readStart(project)?.steps.at(-1)?.text;
  const isWorkerOnly = Object.values(others).some(
    (line) => script === undefined || readLine(project, line).at(-1)?.text === script,
  );
  const isBuiltApp = script === undefined && findFramework(project) !== undefined;
  const { web = procfileWeb ?? (isWorkerOnly && !hasEntry && !isBuiltApp ? false : undefined) } = settings;
  const { release = procfileRelease, cron = {} } = settings;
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
  const backup = settings.backup || undefined;
  if (backup !== undefined && Object.keys(settings.volumes ?? {}).length === 0)
    throw appError('APP_PROJECT_INVALID', 'The files of "backup" are saved with a volume, so the app needs "volumes".');
  if (web === false && workers.length + Object.keys(cron).length === 0)
    throw appError(
      'APP_PROJECT_INVALID',
      'With "web": false, the app needs "processes" or "cron" under "steppe" in package.json.',
    );

  const start = web === false ? undefined : readStart(project, web);
  const last = start?.steps.at(-1);
  const named = chooseBuild(project, settings.build);
  const mayBeSite = web !== false && (start !== undefined || findMain(project) === undefined);
  const framework =
    (mayBeSite ? findSiteBuilder(project, last, stepsOfBuild(project, named)) : undefined) ?? findFramework(project);
  const build = named ?? framework?.build;
  const built = stepsOfBuild(project, build);
  // Steps before a development server are skipped, because they may be meant for development, like a database reset.
  const isSkipped = hasEntry || (last !== undefined && isForDevelopment(framework, last));
  const earlier = sortEarlierSteps(project, start, { ...settings, release }, { built, isSkipped });
  const all = [...lines, ...earlier.release];
  const running = [...built, ...earlier.buildSteps, ...all.flatMap((line) => readLine(project, line))];
  return {
    hasWeb: web !== false,
    start,
    framework,
    build,
    buildWarnings:
      settings.build === undefined
        ? buildScriptWarnings(project, running, named !== undefined)
        : buildSettingWarnings(project, settings.build),
    buildSteps: earlier.buildSteps,
    // A line with an operator gets parentheses, so that the operator does not apply to the lines before it.
    release: all.map((line) => (all.length > 1 && /[|;]/.test(line) ? `(${line})` : line)),
    releaseTimeout: settings.releaseTimeout,
    workers,
    cron,
    backup,
    warnings: [
      ...procfile.warnings,
      ...earlier.warnings,
      ...(settings.releaseTimeout !== undefined && all.length === 0
        ? ['"releaseTimeout" has no effect without a pre-deploy step']
        : []),
      ...workers.flatMap((each) => workerWarnings(project, each)),
    ],
  };
}

const workerWarnings = (project: Package, { name, run }: Worker): readonly string[] =>
  readLine(project, run)
    .slice(-1)
    .flatMap((step) => commandWarnings(project, step, `the process "${name}"`, 'Run its module with node'));

/** Decides where the commands before the last one of a start script run. */
function sortEarlierSteps(
  project: Package,
  start: Start | undefined,
  { release, build, volumes = {} }: PackageSettings,
  { built, isSkipped }: { readonly built: readonly Step[]; readonly isSkipped: boolean },
): Pick<AppCommands, 'buildSteps' | 'release' | 'warnings'> {
  // The setting replaces the build script wherever that is called, but `heroku-postbuild` does not.
  const isScriptDone =
    build !== undefined || built.length === 0 || built.some(({ scripts }) => scripts.includes('build'));
  const besides = built.filter(({ scripts: [name = ''] }) => !/^(?:pre)?build$/.test(name));
  const isBuilt = (step: Step): boolean =>
    (isScriptDone && isOfBuildScript(project, step)) ||
    besides.some(({ text, directory }) => text === step.text && directory === step.directory);
  const isLocal = (step: Step): boolean => writesFiles(step) || isOfBuildScript(project, step);
  const before = start?.steps.slice(0, -1).filter((step) => !isBuilt(step) && step.text !== release) ?? [];
  const pathOf = (...parts: readonly string[]): string => `${posix.resolve('/project', ...parts)}/`;
  const usesVolume = ({ words = [], directory }: Step): boolean =>
    words
      .slice(1)
      .some((word) => Object.values(volumes).some((path) => pathOf(directory, word).startsWith(pathOf(path))));
  // `mkdir` may name other directories beside a volume, so it runs in both places.
  const local = before.filter((step) => isLocal(step) && (!usesVolume(step) || step.words?.[0] === 'mkdir'));
  const remote = before.filter((step) => !isLocal(step) || usesVolume(step));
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
  const warning = `${describe(unknown)} runs as the pre-deploy step, so the files that it writes do not reach the app. If the app needs them, move it to the script "build"; if not, ${setting}`;
  return { buildSteps: local, release: remote.map(lineOf), warnings: unknown.length === 0 ? [] : [warning] };
}

/** Turns a step into a self-contained shell line, with the variables and the directory of its script. */
function lineOf({ text, directory, env }: Step): string {
  const inherited = Object.entries(env).filter(([name]) => !text.includes(`${name}=`));
  const setUp = [
    ...inherited.map(([name, value]) => `export ${name}=${shellWord(value)}`),
    ...(directory === '.' ? [] : [`cd ${shellWord(directory)}`]),
  ];
  return setUp.length === 0 ? text : `(${[...setUp, text].join(' && ')})`;
}
