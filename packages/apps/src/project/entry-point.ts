import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { isWorkspaceRoot, type Package } from '#workstation';
import { appError } from '../errors.js';
import type { Terms } from '../terms.js';
import { IN_WORKSPACE, commandWarnings } from './development-servers.js';
import { findFramework, findOutput, isLauncher, type Framework } from './frameworks.js';
import {
  capitalized,
  findFile,
  findTools,
  isFile,
  readNodeCommand,
  requireFile,
  type NodeCommand,
} from './node-command.js';
import { findPackage } from './packages.js';
import { readLine, readScript, type Step } from './start-script.js';

/** The module or site that answers the requests of an app. */
export interface EntryPoint extends NodeCommand {
  /** Whether `module` is the `index.html` of a site without a server. */
  readonly isSite: boolean;
  /** Whether it is the server that its framework has built. */
  readonly isBuiltServer: boolean;
  /** The paths of the packages that its command names. */
  readonly tools: readonly string[];
}

/** The command that starts an app. */
export interface Start {
  /** Where the command is written, for messages. */
  readonly subject: string;
  /** The steps of the command, of which the last one keeps running. */
  readonly steps: readonly Step[];
}

interface EntryOptions {
  readonly start?: Start | undefined;
  readonly framework?: Framework | undefined;
  readonly terms: Terms;
}

const nameFile = ({ setting }: Terms): string => `Name the file to run with ${setting('entry')}.`;
const DEFAULT_FILES = ['server.js', 'index.js', 'app.js', 'dist/server.js', 'dist/index.js', 'dist/main.js'];
const SITES = ['dist', 'build', 'out', '_site', 'public'];
const PLAIN = { args: [], env: {}, directory: '.', warnings: [], isSite: false, isBuiltServer: false, tools: [] };

/** @param line - a command that replaces the start script */
export function readStart(project: Package, line?: string): Start | undefined {
  if (line !== undefined) return { subject: `the command "${line}"`, steps: readLine(project, line) };
  const { scripts } = project.manifest;
  const name = ['start:prod', 'start'].find((each) => Boolean(scripts[each]));
  return name === undefined ? undefined : { subject: `the script "${name}"`, steps: readScript(project, name) };
}

/** Whether the command only develops or previews the app, so that what precedes it is not meant for production. */
export function isForDevelopment(framework: Framework | undefined, step: Step): boolean {
  const [program = '', action = ''] = step.words ?? [];
  return isLauncher(framework, step) && (!/^(?:start|preview)$/.test(action) || program === 'react-scripts');
}

/**
 * Lists the candidates for the main module. `npm init` writes a `main` even if that file does not exist, and may choose
 * Eleventy's configuration as one.
 */
const mainFiles = ({ manifest }: Package): readonly string[] =>
  [manifest.main, ...DEFAULT_FILES].filter((file) => !/^(?:$|\.eleventy\.|eleventy\.config\.)/.test(file));

/** The module that runs if the project has no start command. */
export const findMain = (project: Package): string | undefined =>
  mainFiles(project)
    .map((file) => findFile(project.directory, file))
    .find((path) => path !== undefined);

/** The directory in which the commands of a project run, relative to it. */
export function commandDirectory(project: Package): string {
  const { directory } = findFramework(project) ?? {};
  const isBuilt = directory !== undefined && existsSync(join(project.directory, directory, 'package.json'));
  return isBuilt ? directory : '.';
}

/** Moves a command into the directory that its framework requires, unless it goes there itself. */
export function inDirectory(step: Step, directory: string): Step {
  const isThere =
    step.directory !== '.' || step.words?.some((word) => posix.normalize(word).startsWith(`${directory}/`));
  return isThere === true ? step : { ...step, directory };
}

/**
 * Finds the module or site that the web process runs. The project must already be built.
 * @param given - the setting `entry`
 */
export function findEntryPoint(
  project: Package,
  given: string | undefined,
  { start = readStart(project), framework = findFramework(project), terms }: EntryOptions,
): EntryPoint {
  const entry =
    given === undefined ? chooseEntry(project, framework, { start, terms }) : givenEntry(project, given, terms);
  const server = findOutput(project, framework?.servers?.(project.directory));
  const needed = Object.entries(framework?.tools ?? {}).filter(([file]) => existsSync(join(project.directory, file)));
  const isBuiltServer = server !== undefined && realpathSync(server) === entry.module;
  const tools =
    isBuiltServer || entry.isSite ? [] : needed.flatMap(([, name]) => findPackage(name, project.directory) ?? []);
  return { ...entry, isBuiltServer, tools: [...entry.tools, ...tools] };
}

function givenEntry({ directory }: Package, path: string, terms: Terms): EntryPoint {
  // Backslashes are replaced, because the release stores the path, also for colleagues who do not use Windows.
  const given = path.replaceAll('\\', '/');
  const site = findFile(directory, given) === undefined ? findSite(directory, [given]) : undefined;
  if (site !== undefined && dirname(site.module) === directory)
    throw appError('APP_PROJECT_INVALID', 'A site needs a directory of its own, because all files in it are public.');
  return site ?? { ...PLAIN, module: requireFile(directory, given, terms.givenEntry) };
}

function chooseEntry(project: Package, framework: Framework | undefined, { start, terms }: EntryOptions): EntryPoint {
  const nameOutput = `Name the server to run, or the directory of the built site, with ${terms.setting('entry')}`;
  const { directory } = project;
  const server = findOutput(project, framework?.servers?.(directory));
  const built = server === undefined ? undefined : { ...PLAIN, module: realpathSync(server) };
  const isStale = framework?.hasStaleSite?.(directory) === true;
  const pages = typeof framework?.site === 'function' ? framework.site() : framework?.site;
  const site = findSite(directory, pages === undefined || isStale ? [] : [pages]);
  const last = start?.steps.at(-1);
  if (start !== undefined && last !== undefined) {
    const output = isLauncher(framework, last) ? (built ?? site) : undefined;
    if (output !== undefined) return { ...output, env: last.env };
    if (isForDevelopment(framework, last))
      throw appError(
        'APP_PROJECT_INVALID',
        `${capitalized(start.subject)} runs a development server. ${framework?.advice ?? `${nameOutput}.`}`,
      );
    const step = inDirectory(last, commandDirectory(project));
    const command = readNodeCommand(project, step, start.subject);
    if (command === undefined)
      throw appError('APP_PROJECT_INVALID', refusal(project, start.subject, step, nameFile(terms)));
    const warnings = [...command.warnings, ...commandWarnings(project, step, start.subject, nameOutput)];
    return { ...PLAIN, ...command, warnings, tools: findTools(project, [step]) };
  }
  const module = findMain(project);
  const main = module === undefined ? undefined : { ...PLAIN, module };
  const found = built ?? main ?? site;
  if (found !== undefined) return found;
  if (framework?.advice !== undefined)
    throw appError(
      'APP_PROJECT_INVALID',
      `The build of ${framework.name} has written neither a server nor a site. ${framework.advice}`,
    );
  const plain = isStale ? undefined : findSite(directory, SITES);
  if (plain !== undefined) return plain;
  if (isWorkspaceRoot(directory)) throw appError('APP_PROJECT_INVALID', IN_WORKSPACE);
  throw appError(
    'APP_PROJECT_INVALID',
    `package.json has no start script, and none of ${mainFiles(project).join(', ')} exists. ${nameFile(terms)}`,
  );
}

function findSite(project: string, directories: readonly string[]): EntryPoint | undefined {
  const pages = directories.flatMap((each) => ['index.html', '200.html'].map((name) => join(project, each, name)));
  const index = pages.find(isFile);
  return index === undefined ? undefined : { ...PLAIN, module: realpathSync(index), isSite: true };
}

function refusal({ directory, manifest }: Package, subject: string, { text, words }: Step, remedy: string): string {
  const start = `${capitalized(subject)} runs \`${text}\`, which`;
  if (words === undefined) return `${start} needs a shell, but the service runs a single module. ${remedy}`;
  const [program = ''] = words;
  const [, script] = /^(?:p?npm|yarn) run(?:-script)? (\w\S*)$/.exec(text) ?? [];
  if (script !== undefined && !Object.hasOwn(manifest.scripts, script) && !isWorkspaceRoot(directory))
    return `${start} needs the script "${script}", and the app's package.json has none of that name. ${remedy}`;
  if (/^(?:bun|deno)$/.test(program))
    return `${start} needs ${program}, but nodes run Node.js. Use node or tsx. ${remedy}`;
  const advice = isWorkspaceRoot(directory) && /^(?:p?npm|yarn|turbo)$/.test(program) ? IN_WORKSPACE : remedy;
  return `${start} needs ${program}, and that is neither node nor an installed dependency. ${advice}`;
}
