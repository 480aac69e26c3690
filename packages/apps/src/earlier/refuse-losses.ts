// Earlier versions have built some stored releases by other rules. This refuses a deployment that would take something from such an app.
// Nothing here changes what is built, so a job that only claims to be old gains nothing.
import type { Job } from '@steppe/api';
import { BUILD_RULES, buildRulesOf } from '@steppe/domain/apps/internal';
import { dirname, join, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isWithin, relativeName } from '#workstation';
import { appError } from '../errors.js';
import { APP_DIRECTORY, codeOf } from '../jobs/app-runtime.js';
import type { AppCommands } from '../project/app-commands.js';
import { OF_HEROKU, stepsOfBuild } from '../project/build-choice.js';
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
  /** The setting, which may be that of the last release. */
  readonly entry: string | undefined;
}

type Unbuilt = Deployment & { readonly isolation: string };
type Built = Deployment & { readonly packaged: PackagedApp; readonly outsideLinks: string };

/** The release that a deployment succeeds. */
interface Predecessor {
  readonly rules: number;
  /** Missing if only staged files show it. */
  readonly spec: AppSpec | undefined;
}

/** Says what would be lost, and how to keep it or give it up. */
type Check<Subject> = (subject: Subject, before: Predecessor) => string | undefined;

const { legacy: OF_030, earlier: OF_040, present: PRESENT } = BUILD_RULES;
const inManifest = TERMS.program.setting;

/** @throws APP_REFUSED */
export const refuseLossesBeforeBuild = (deployment: Unbuilt): void =>
  refuseLosses(deployment, [findLostValues, findLostBuild, findLostStart, findLostHome]);

/** @throws APP_REFUSED */
export const refuseLossesAfterBuild = (deployment: Built): void =>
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
  // A job file of the user's keeps its first mark, so the staged files know better.
  const own = job !== undefined && codeOf(rightsOf(job)).length > 0 ? job : undefined;
  const rules = readStagedRules(request.project.directory) ?? (own && buildRulesOf(own.Meta));
  return rules === undefined ? undefined : { spec: own && specOfJob(own), rules };
}

/** Whether the build of a job has got all stored values, unless its project had `buildEnv`. */
const hadAllValues = ({ Meta }: Job): boolean => ![OF_030, PRESENT].some((each) => each === buildRulesOf(Meta));

/** The stored values that only `buildEnv` brings into a build, although `*` matches them. */
const isWithheld = (name: string): boolean => !isPublic(name) && !controlsPrograms(name);

/** All versions count, because the first deployment of this version may have had no build. */
function findLostValues({ app, request, installation, commands }: Unbuilt, before: Predecessor): string | undefined {
  const { settings, skipsBuild, environment } = request;
  const hasBuild = listBuilds(installation, commands).length + commands.buildSteps.length > 0;
  if (settings.buildEnv !== undefined || skipsBuild === true || !hasBuild) return undefined;
  if (app.spec === undefined ? [OF_030, PRESENT].some((each) => each === before.rules) : isAttestedNew(app))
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

/** Whether the build of a job may have got stored values that it no longer gets without `buildEnv`. */
export const mayLoseValues = (job: Job): boolean =>
  hadAllValues(job) && Object.keys(rightsOf(job).storedKeys).some(isWithheld);

const isAttestedNew = ({ record }: AppState): boolean => record.LeastRules === PRESENT;

function findLostBuild({ request, commands }: Unbuilt, { rules }: Predecessor): string | undefined {
  const { project, settings, skipsBuild } = request;
  if (rules > OF_040 || settings.build !== undefined || skipsBuild === true) return undefined;
  const running = new Set(stepsOfBuild(project, commands.build).map(({ text }) => text));
  if (readScript(project, 'build').every(({ text }) => running.has(text))) return undefined;
  if (!project.manifest.scripts[OF_HEROKU] || !project.manifest.scripts['build']) return undefined;
  return `The script "${OF_HEROKU}" would run in place of "build". To keep the latter, set ${inManifest('build', 'npm run build')}; otherwise set it to "npm run ${OF_HEROKU}".`;
}

function findLostStart({ request, commands, entry }: Unbuilt, { rules, spec }: Predecessor): string | undefined {
  const { project, settings } = request;
  if (rules > OF_030 || (settings.procfile ?? settings.web ?? entry) !== undefined) return undefined;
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

function findLostHome({ app, request, isolation }: Unbuilt, { rules }: Predecessor): string | undefined {
  const { runtime } = app.spec ?? {};
  if (rules > OF_030 || isolation !== 'process' || runtime?.isolation !== 'process') return undefined;
  if ('HOME' in runtime.env || (request.values?.has('HOME') ?? 'HOME' in runtime.storedKeys)) return undefined;
  const command =
    request.values === undefined ? '`steppe app env set HOME=DIRECTORY`' : `HOME in ${TERMS[app.caller].givenValues}`;
  return `HOME would no longer be the home directory of the agent's user, where the app may have files. Choose that directory or another one with ${command}.`;
}

function findLostFiles({ request, installation, packaged }: Built, { rules }: Predecessor): string | undefined {
  const { localData } = packaged.release;
  if (rules > OF_030 || localData.length === 0) return undefined;
  // The lines of an ignore file apply to its own package.
  const innerFirst = installation.local.map(({ directory }) => directory).toSorted((a, b) => b.length - a.length);
  const names = localData.map(({ path }) => {
    const owner = innerFirst.find((each) => isWithin(each, path)) ?? request.project.directory;
    const file = relativeName(request.project.directory, join(owner, '.steppeignore'));
    return `${relativeName(owner, path)}${owner === request.project.directory ? '' : ` (for ${file})`}`;
  });
  return `The release would leave out these databases and files with keys: ${names.join(', ')}. Add a line for each to .steppeignore: !PATH keeps it in the release, and PATH leaves it out.`;
}

function findLostLinks({ app, outsideLinks }: Built, { rules }: Predecessor): string | undefined {
  if (rules === PRESENT || outsideLinks === '' || (app.spec !== undefined && isAttestedNew(app))) return undefined;
  return `The site would no longer follow these links out of its directory: ${outsideLinks}. Replace each with a copy of its files, or list it in .steppeignore.`;
}

/** The path of what a process runs or serves, relative to the root of its release. */
const targetOf = ({ module, args: [role, site = ''] }: Process): string =>
  module.startsWith(`${APP_DIRECTORY}/`) || role !== 'site'
    ? posix.relative(APP_DIRECTORY, module)
    : site.replace('${NOMAD_TASK_DIR}/app/', '');

/** The root of a release depends on its files, so only the ends of the paths can be compared. */
const runs = (process: Process, project: string, path: string): boolean =>
  `/${targetOf(process)}`.endsWith(`/${relativeName(project, path)}`);

function findLostEntry({ app, request, packaged, entry }: Built, { rules, spec }: Predecessor): string | undefined {
  const { project, settings } = request;
  const [web, next] = [processNamed(spec, 'web'), packaged.entry];
  if (rules > OF_040 || web === undefined || next === undefined || (settings.entry ?? entry) !== undefined)
    return undefined;
  const path = next.isSite ? dirname(next.module) : next.module;
  const isOfFramework = next.isBuiltServer || next.isSite || packaged.directory !== '.';
  if (!isOfFramework || runs(web, project.directory, path)) return undefined;
  const { setting } = TERMS[app.caller];
  const copy = app.spec === undefined ? ', and copy the printed task into your job file' : '';
  return `The app would run ${relativeName(project.directory, path)} in place of ${targetOf(web)}. To keep a module of the project, name it with ${setting('entry')}. To accept the change, deploy once with ${setting('entry', '')}${copy}.`;
}
