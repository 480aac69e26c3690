import { realpathSync, statSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { findPackage, readPackage, type Package } from './packages.js';

/** How to start a project without a shell or a package manager. */
export interface EntryPoint {
  /** A real path. */
  readonly module: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}

const ADVICE = 'Name the file to run with -entry.';
const DEFAULT_FILES = ['server.js', 'index.js', 'app.js', 'dist/server.js', 'dist/index.js', 'dist/main.js'];
/** Options of Node.js whose value may be the next word. */
const TAKES_VALUE =
  /^(?:-r|-C|--(?:require|import|conditions|(?:experimental-)?loader|env-file(?:-if-exists)?|watch-path|disable-warning|dns-result-order|unhandled-rejections|max-http-header-size))$/;
const FOR_DEVELOPMENT = /^--(?:env-file|watch|inspect)/;

/** @param given - the value of `-entry` */
export function findEntryPoint(project: Package, given?: string): EntryPoint {
  const { directory, manifest } = project;
  const plain = { args: [], env: {}, warnings: [] };
  if (given !== undefined)
    return { ...plain, module: requireFile(directory, given, '-entry, which lasts until -entry= resets it,') };
  const name = ['start:prod', 'start'].find((each) => Boolean(manifest.scripts[each]));
  if (name !== undefined) {
    const entry = readScript(project, name);
    const skipped = `pre${name}` in manifest.scripts ? [`the script "pre${name}" is not run`] : [];
    return { ...entry, warnings: [...entry.warnings, ...skipped] };
  }
  // `npm init` writes a `main` whether or not that file exists.
  const files = [manifest.main, ...DEFAULT_FILES].filter((file) => file !== '');
  const module = files.map((file) => findFile(directory, file)).find((path) => path !== undefined);
  if (module !== undefined) return { ...plain, module };
  if (manifest.workspaces.length > 0 || findFile(directory, 'pnpm-workspace.yaml') !== undefined)
    throw new Error('This is the root of a workspace. Name the directory of a package: steppe deploy DIRECTORY');
  throw new Error(`package.json has no start script, and none of ${files.join(', ')} exists. ${ADVICE}`);
}

function readScript(project: Package, name: string, callers: readonly string[] = []): EntryPoint {
  const script = project.manifest.scripts[name] ?? '';
  const subject = `The script "${name}" (${script})`;
  const words = splitWords(script);
  if (words === undefined) throw new Error(`${subject} needs a shell, but the service runs a single module. ${ADVICE}`);
  const env: Record<string, string> = {};
  while (/^(?:\w+=|(?:cross-env|env|exec)$)/.test(words[0] ?? '')) {
    const [key = '', ...value] = (words.shift() ?? '').split('=');
    if (value.length > 0) env[key] = value.join('=');
  }
  const program = words.shift() ?? '';
  const called = words.join(' ').replace(/^run /, '');
  if (/^p?npm$/.test(program) && Object.hasOwn(project.manifest.scripts, called) && !callers.includes(called)) {
    const entry = readScript(project, called, [...callers, name]);
    return { ...entry, env: { ...env, ...entry.env } };
  }
  if (program !== 'node' && !(program === 'nodemon' && words.length === 1)) {
    const module = findProgram(project, program);
    if (module !== undefined) return { module, args: words, env, warnings: [] };
    throw new Error(`${subject} runs ${program}, which is neither node nor a production dependency. ${ADVICE}`);
  }
  const warnings: string[] = [];
  while (words[0]?.startsWith('-') === true) {
    const option = words.splice(0, TAKES_VALUE.test(words[0]) ? 2 : 1);
    const [flag = ''] = option;
    const text = option.map((word) => (/[\s"]/.test(word) ? JSON.stringify(word) : word)).join(' ');
    if (FOR_DEVELOPMENT.test(flag) || !process.allowedNodeEnvironmentFlags.has(flag))
      warnings.push(`${text} in the script "${name}" is ignored`);
    else env['NODE_OPTIONS'] = `${env['NODE_OPTIONS'] ?? ''} ${text}`.trim();
  }
  const [file = '.', ...args] = words;
  const path = /^\.\/?$/.test(file) ? project.manifest.main || file : file;
  return { module: requireFile(project.directory, path, subject), args, env, warnings };
}

/** `undefined` if the script has operators or expansions. `$PORT` becomes a reference that the node resolves. */
function splitWords(script: string): string[] | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (const [token] of `${script} `.matchAll(/\$PORT\b|\$\{PORT(?::-\d{1,5})?\}|[^]/g)) {
    if (token === quote) quote = '';
    else if (quote === "'") word = `${word}${token}`;
    else if ((quote === '' ? /^[$`\\&|;<>()]$/ : /^[$`\\]$/).test(token)) return undefined;
    else if (quote === '' && /\s/.test(token)) {
      if (word !== undefined) words.push(word);
      word = undefined;
    } else if (quote === '' && /["']/.test(token)) {
      quote = token;
      word ??= '';
    } else word = `${word ?? ''}${token.length > 1 ? '${NOMAD_PORT_http}' : token}`;
  }
  return quote === '' ? words : undefined;
}

/** The module behind a command of a dependency, such as `next`. */
function findProgram({ directory, manifest }: Package, program: string): string | undefined {
  for (const name of Object.keys(manifest.dependencies)) {
    const path = findPackage(name, directory);
    if (path === undefined) continue;
    const { bin = {} } = readPackage(path).manifest;
    const file = (typeof bin === 'string' ? { [basename(name)]: bin } : bin)[program];
    if (typeof file === 'string') return findFile(path, file);
  }
  return undefined;
}

function findFile(directory: string, name: string): string | undefined {
  const path = resolve(directory, name);
  const found = [path, `${path}.js`, join(path, 'index.js')].find(
    (each) => statSync(each, { throwIfNoEntry: false })?.isFile() === true,
  );
  return found === undefined ? undefined : realpathSync(found);
}

function requireFile(directory: string, name: string, subject: string): string {
  const path = findFile(directory, name);
  if (path === undefined) throw new Error(`${subject} names ${name}, which does not exist in ${directory}.`);
  return path;
}
