import { realpathSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join, resolve } from 'node:path';
import satisfies from 'semver/functions/satisfies.js';
import { readPackage, type Package } from '#workstation';
import { appError } from '../errors.js';
import { commandsOf, findDeclared, findPackage } from './packages.js';
import { programOf, type Step } from './start-script.js';

/** How to start a module without a shell or a package manager. */
export interface NodeCommand {
  /** A real path. */
  readonly module: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The real path of a module that Node.js must import first. */
  readonly loader?: string;
  /** The working directory, relative to the project. */
  readonly directory: string;
  readonly warnings: readonly string[];
}

/** Options of Node.js and tsx whose value may be the next word. */
const TAKES_VALUE =
  /^(?:-r|-C|--(?:require|import|conditions|(?:experimental-)?loader|env-file(?:-if-exists)?|watch-path|disable-warning|dns-result-order|unhandled-rejections|max-http-header-size|tsconfig|include|exclude))$/;
const FOR_DEVELOPMENT = /^--(?:env-file|watch|inspect)/;
/** Options that this Node.js may be too old to know, although the nodes do. */
const NEWER_OPTIONS = /^--(?:no-)?experimental-(?:strip-types|transform-types|sqlite)$/;

/**
 * Parses a step as a Node.js command.
 * @param subject - where the command is written, for messages
 * @returns `undefined` if the step needs a shell, or its program is neither Node.js nor a dependency
 */
export function readNodeCommand(project: Package, step: Step, subject: string): NodeCommand | undefined {
  const [program = '', ...words] = step.words ?? [];
  const { directory, env } = step;
  const warnings = step.loader === undefined ? [] : [`${step.loader} in ${subject} is ignored`];
  const command = { args: words, env, directory, warnings };
  if (program === 'node' || (program === 'nodemon' && words.length === 1))
    return readOptions(project, command, subject);
  const tsx = basename(program) === 'tsx' ? findTsx(project) : undefined;
  if (tsx !== undefined) {
    const args = words[0] === 'watch' ? ['--watch', ...words.slice(1)] : words;
    return { ...readOptions(project, { ...command, args }, subject), loader: tsx };
  }
  const module = findProgram(project, programOf(step));
  return module === undefined ? undefined : { ...command, module };
}

function readOptions(project: Package, command: Omit<NodeCommand, 'module'>, subject: string): NodeCommand {
  const [words, env, warnings] = [[...command.args], { ...command.env }, [...command.warnings]];
  while (words[0]?.startsWith('-') === true) {
    const option = words.splice(0, TAKES_VALUE.test(words[0]) ? 2 : 1);
    const [flag = ''] = option;
    const text = option.map(optionWord).join(' ');
    const isKnown = process.allowedNodeEnvironmentFlags.has(flag) || NEWER_OPTIONS.test(flag);
    if (flag.startsWith('--tsconfig')) env['TSX_TSCONFIG_PATH'] = option[1] ?? flag.slice('--tsconfig='.length);
    else if (FOR_DEVELOPMENT.test(flag) || !isKnown) warnings.push(`${text} in ${subject} is ignored`);
    else env['NODE_OPTIONS'] = `${env['NODE_OPTIONS'] ?? ''} ${text}`.trim();
  }
  const [file = '.', ...args] = words;
  const path = /^\.\/?$/.test(file) ? project.manifest.main || file : file;
  const module = requireFile(join(project.directory, command.directory), path, capitalized(subject));
  return { ...command, module, args, env, warnings };
}

/** A word of `NODE_OPTIONS`. */
export const optionWord = (word: string): string => (/[\s"]/.test(word) ? JSON.stringify(word) : word);

export const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** The loader of tsx, with which the app is the task's own process. Earlier versions have none for `--import`. */
function findTsx({ directory }: Package): string | undefined {
  const path = findPackage('tsx', directory);
  if (path === undefined || !satisfies(readPackage(path).manifest.version, '>=4')) return undefined;
  return createRequire(join(directory, 'package.json')).resolve('tsx');
}

/** The module behind a command of a dependency, such as `next`. */
function findProgram(project: Package, program: string): string | undefined {
  const declared = findDeclared(project);
  for (const path of declared.values()) {
    const file = commandsOf(readPackage(path))[program];
    if (typeof file === 'string') return findFile(path, file);
  }
  // npx also takes the name of a package that has one command.
  const path = declared.get(program);
  if (path === undefined) return undefined;
  const [file, other] = new Set(Object.values(commandsOf(readPackage(path))));
  return file === undefined || other !== undefined ? undefined : findFile(path, file);
}

/** The paths of the declared packages that commands name, as a program or as a module. */
export function findTools(project: Package, steps: readonly Pick<Step, 'text' | 'env'>[]): readonly string[] {
  const texts = steps.flatMap(({ text, env }) => [text, env['NODE_OPTIONS'] ?? '']);
  const words = texts
    .flatMap((text) => text.split(/[\s&|;()='"`]+/))
    .map((word) => programOf({ words: [word] }).replace(/^(?:\.\/)?node_modules\//, ''));
  return [...findDeclared(project)]
    .filter(([name, path]) => {
      const commands = commandsOf(readPackage(path));
      return words.some((word) => `${word}/`.startsWith(`${name}/`) || Object.hasOwn(commands, word));
    })
    .map(([, path]) => path);
}

export function findFile(directory: string, name: string): string | undefined {
  const path = resolve(directory, name);
  const found = [path, `${path}.js`, join(path, 'index.js'), `${path}.ts`, join(path, 'index.ts')].find(isFile);
  return found === undefined ? undefined : realpathSync(found);
}

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

export function requireFile(directory: string, name: string, subject: string): string {
  const path = findFile(directory, name);
  if (path === undefined)
    throw appError('APP_PROJECT_INVALID', `${subject} names ${name}, which does not exist in ${directory}.`);
  return path;
}
