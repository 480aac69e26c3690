// This module refuses a deployment that would break an app that an earlier version of Steppe has built by other rules.
// It never changes what is built, so a job gains nothing by falsely claiming to be old.
import type { Job } from '@steppe/api';
import { BUILD_RULES, buildRulesOf } from '@steppe/domain/apps/internal';
import { dirname, join, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isWithin, relativeName } from '#workstation';
import { appError } from '../errors.js';
import { APP_DIRECTORY, codeOf } from '../jobs/app-runtime.js';
import type { AppCommands } from '../project/app-commands.js';
import { HEROKU_SCRIPT, stepsOfBuild } from '../project/build-choice.js';
import { controlsPrograms, isPublic, publicPatternsOf } from '../project/build-values.js';
import { listBuilds } from '../project/build.js';
import { readStart, type Start } from '../project/entry-point.js';
import type { PackagedApp } from '../project/package-app.js';
import type { Installation } from '../project/packages.js';
import type { BuildRequest } from '../project/project-build.js';
import { readScript } from '../project/start-script.js';
import { processNamed, type AppSpec, type Process } from '../record/app-spec.js';
import type { AppState } from '../record/app-state.js';
import { rightsOf } from '../record/job-rights.js';
import { currentKeys, valuesAt } from '../record/stored-values.js';
import { TERMS } from '../terms.js';
import { specOfJob } from './spec-of-job.js';
import { readStagedRules } from './staged-rules.js';

interface Deployment {
  readonly app: AppState;
  readonly request: BuildRequest;
  readonly installation: Installation;
  readonly commands: AppCommands;
  /** The setting `entry`, which may be kept from the last release. */
  readonly entry: string | undefined;
}

type BeforeBuild = Deployment & { readonly isolation: string };
type AfterBuild = Deployment & { readonly packaged: PackagedApp; readonly outsideLinks: string };

/** The release that a deployment replaces. */
interface Predecessor {
  readonly rules: number;
  /** The specification is missing if only staged files remain of the release. */
  readonly spec: AppSpec | undefined;
}

/** Describes what the app would lose, and how to keep it or give it up. Returns `undefined` if nothing is lost. */
type Check<Subject> = (subject: Subject, before: Predecessor) => string | undefined;

const { legacy: RULES_0_3, earlier: RULES_0_4, present: CURRENT_RULES } = BUILD_RULES;
const inManifest = TERMS.program.setting;

/**
 * Runs the checks that do not need the result of the build.
 * @throws APP_REFUSED
 */
export const refuseLossesBeforeBuild = (deployment: BeforeBuild): void =>
  refuseLosses(deployment, [findLostValues, findLostBuild, findLostStart, findLostHome]);

/**
 * Runs the checks that need the result of the build.
 * @throws APP_REFUSED
 */
export const refuseLossesAfterBuild = (deployment: AfterBuild): void =>
  refuseLosses(deployment, [findLostFiles, findLostLinks, findLostEntry]);

function refuseLosses<Subject extends Deployment>(subject: Subject, checks: readonly Check<Subject>[]): void {
  const before = readPredecessor(subject);
  const losses = before === undefined ? [] : checks.flatMap((check) => check(subject, before) ?? []);
  if (losses.length === 0) return;
  throw appError(
    'APP_REFUSED',
    `Nothing was deployed, because "${subject.app.name}" would lose what an earlier version of Steppe gave it:${losses.map((text) => `\n- ${text}`).join('')}`,
  );
}

function readPredecessor({ app: { job, spec }, request }: Deployment): Predecessor | undefined {
  if (spec !== undefined) return { spec, rules: buildRulesOf(job?.Meta) };
  if (request.isStaged !== true) return undefined;
  // An exported job file keeps the mark of its first build, so the mark of the staged files takes precedence.
  const own = job !== undefined && codeOf(rightsOf(job)).length > 0 ? job : undefined;
  const rules = readStagedRules(request.project.directory) ?? (own && buildRulesOf(own.Meta));
  return rules === undefined ? undefined : { spec: own && specOfJob(own), rules };
}

/** Whether a job was built by rules that passed all stored values to a build without `buildEnv`. */
const hadAllValues = ({ Meta }: Job): boolean =>
  ![RULES_0_3, CURRENT_RULES].some((each) => each === buildRulesOf(Meta));

/** Whether a stored value reaches a build only through `buildEnv`, where the pattern `*` is enough to include it. */
const isWithheld = (name: string): boolean => !isPublic(name) && !controlsPrograms(name);

/**
 * Finds stored values that the build would no longer get. All job versions are considered, because the first deployment
 * with this version of Steppe may have had no build.
 */
function findLostValues(
  { app, request, installation, commands }: BeforeBuild,
  before: Predecessor,
): string | undefined {
  const { settings, skipsBuild, environment } = request;
  const hasBuild = listBuilds(installation, commands).length + commands.buildSteps.length > 0;
  if (settings.buildEnv !== undefined || skipsBuild === true || !hasBuild) return undefined;
  if (
    app.spec === undefined ? [RULES_0_3, CURRENT_RULES].some((each) => each === before.rules) : hasOnlyCurrentRules(app)
  )
    return undefined;
  const values = request.values ?? valuesAt(app, currentKeys(app)) ?? new Map<string, string>();
  const had = new Set(app.versions.filter(hadAllValues).flatMap((job) => Object.keys(rightsOf(job).storedKeys)));
  const names = [...values.keys()].toSorted();
  const lost = names.filter(
    (name) => isWithheld(name) && (app.spec === undefined || had.has(name)) && environment[name] !== values.get(name),
  );
  if (lost.length === 0) return undefined;
  const patterns = publicPatternsOf(names);
  return `The build would no longer get ${lost.join(', ')}. List those that it needs, as in "buildEnv": ${JSON.stringify([...patterns, ...lost])} under "steppe" in package.json. If it needs none of them, write "buildEnv": ${JSON.stringify(patterns)}.`;
}

/** Whether a job's build may have got stored values that it no longer gets without `buildEnv`. */
export const mayLoseValues = (job: Job): boolean =>
  hadAllValues(job) && Object.keys(rightsOf(job).storedKeys).some(isWithheld);

const hasOnlyCurrentRules = ({ record }: AppState): boolean => record.LeastRules === CURRENT_RULES;

function findLostBuild({ request, commands }: BeforeBuild, { rules }: Predecessor): string | undefined {
  const { project, settings, skipsBuild } = request;
  if (rules > RULES_0_4 || settings.build !== undefined || skipsBuild === true) return undefined;
  const running = new Set(stepsOfBuild(project, commands.build).map(({ text }) => text));
  if (readScript(project, 'build').every(({ text }) => running.has(text))) return undefined;
  if (!project.manifest.scripts[HEROKU_SCRIPT] || !project.manifest.scripts['build']) return undefined;
  return `The script "${HEROKU_SCRIPT}" would run in place of "build". To keep the latter, set ${inManifest('build', 'npm run build')}; otherwise set it to "npm run ${HEROKU_SCRIPT}".`;
}

function findLostStart({ request, commands, entry }: BeforeBuild, { rules, spec }: Predecessor): string | undefined {
  const { project, settings } = request;
  if (rules > RULES_0_3 || (settings.procfile ?? settings.web ?? entry) !== undefined) return undefined;
  const lastOf = (start: Start | undefined): unknown => {
    const { words, env, directory } = start?.steps.at(-1) ?? {};
    return [words, env, directory];
  };
  if (commands.hasWeb && isDeepStrictEqual(lastOf(commands.start), lastOf(readStart(project)))) return undefined;
  const [web, last] = [processNamed(spec, 'web'), commands.start?.steps.at(-1)];
  const isMain = web !== undefined && isDeepStrictEqual(last?.words, ['node', targetOf(web)]);
  if (isMain && readStart(project) === undefined) return undefined;
  const change =
    commands.start === undefined ? 'remove the web process' : `run ${commands.start.subject} as the web process`;
  return `The app has ignored its Procfile, which would ${change}. To keep the entry point, set ${inManifest('procfile', false)}; to follow the file, set it to true.`;
}

function findLostHome({ app, request, isolation }: BeforeBuild, { rules }: Predecessor): string | undefined {
  const { runtime } = app.spec ?? {};
  if (rules > RULES_0_3 || isolation !== 'process' || runtime?.isolation !== 'process') return undefined;
  if ('HOME' in runtime.env || (request.values?.has('HOME') ?? 'HOME' in runtime.storedKeys)) return undefined;
  const command =
    request.values === undefined ? '`steppe app env set HOME=DIRECTORY`' : `HOME in ${TERMS[app.caller].givenValues}`;
  return `HOME would no longer be the home directory of the agent's user, where the app may have files. Choose that directory or another one with ${command}.`;
}

function findLostFiles({ request, installation, packaged }: AfterBuild, { rules }: Predecessor): string | undefined {
  const { localData } = packaged.release;
  if (rules > RULES_0_3 || localData.length === 0) return undefined;
  // Each file is named relative to its innermost package, because an ignore file applies only to its own package.
  const innerFirst = installation.local.map(({ directory }) => directory).toSorted((a, b) => b.length - a.length);
  const names = localData.map(({ path }) => {
    const owner = innerFirst.find((each) => isWithin(each, path)) ?? request.project.directory;
    const file = relativeName(request.project.directory, join(owner, '.steppeignore'));
    return `${relativeName(owner, path)}${owner === request.project.directory ? '' : ` (for ${file})`}`;
  });
  return `The release would leave out these databases and files with keys: ${names.join(', ')}. Add a line for each to .steppeignore: !PATH keeps it in the release, and PATH leaves it out.`;
}

function findLostLinks({ app, outsideLinks }: AfterBuild, { rules }: Predecessor): string | undefined {
  if (rules === CURRENT_RULES || outsideLinks === '' || (app.spec !== undefined && hasOnlyCurrentRules(app)))
    return undefined;
  return `The site would no longer follow these links out of its directory: ${outsideLinks}. Replace each with a copy of its files, or list it in .steppeignore.`;
}

/** Returns the path that a process runs or serves, relative to the root of its release. */
const targetOf = ({ module, args: [role, site = ''] }: Process): string =>
  module.startsWith(`${APP_DIRECTORY}/`) || role !== 'site'
    ? posix.relative(APP_DIRECTORY, module)
    : site.replace('${NOMAD_TASK_DIR}/app/', '');

/**
 * Whether a process runs or serves a path. Only the ends of the paths are compared, because the root of a release
 * depends on its files.
 */
const runs = (process: Process, project: string, path: string): boolean =>
  `/${targetOf(process)}`.endsWith(`/${relativeName(project, path)}`);

function findLostEntry(
  { app, request, packaged, entry }: AfterBuild,
  { rules, spec }: Predecessor,
): string | undefined {
  const { project, settings } = request;
  const [web, next] = [processNamed(spec, 'web'), packaged.entry];
  if (rules > RULES_0_4 || web === undefined || next === undefined || (settings.entry ?? entry) !== undefined)
    return undefined;
  const path = next.isSite ? dirname(next.module) : next.module;
  const isChosenByFramework = next.isBuiltServer || next.isSite || packaged.directory !== '.';
  if (!isChosenByFramework || runs(web, project.directory, path)) return undefined;
  const { setting } = TERMS[app.caller];
  const copy = app.spec === undefined ? ', and copy the printed task into your job file' : '';
  return `The app would run ${relativeName(project.directory, path)} in place of ${targetOf(web)}. To keep a module of the project, name it with ${setting('entry')}. To accept the change, deploy once with ${setting('entry', '')}${copy}.`;
}
