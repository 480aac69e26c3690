import { spawn, type StdioOptions } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { parseStrings } from './json-strings.js';

const MANAGERS = ['npm', 'npx', 'pnpm', 'yarn', 'bun', 'bunx'];
const NOT_FOUND = 127;
/** The pipe gets descriptor 10, because shell scripts use the lower ones. */
const HIGHER_STDIO = [...Array.from({ length: 7 }, () => 'ignore' as const), 'pipe'] as const;
/** The `sh` of Debian 12 has no `pipefail`. With these options, Bash otherwise behaves like it. */
const BASH = ['/bin/bash', '--posix', '-O', 'xpg_echo'] as const;

const quote = (word: string): string => `'${word.replaceAll("'", `'"'"'`)}'`;

/**
 * Runs a line in which a failure anywhere in a pipe counts.
 * @param helper - the path of this program
 * @param onOutput - makes the line run without input, and is called when it prints. That goes to standard error then
 * @returns the exit code
 */
export function runShell(helper: string, text: string, onOutput?: () => void): Promise<number> {
  const [shell, ...options] = existsSync(BASH[0]) ? BASH : (['/bin/sh'] as const);
  return runProgram(helper, shell, [...options, '-o', 'pipefail', '-c', text], onOutput);
}

export function runProgram(
  helper: string,
  program: string,
  args: readonly string[],
  onOutput?: () => void,
): Promise<number> {
  const stdio: StdioOptions = onOutput
    ? ['ignore', 'pipe', 'inherit', ...HIGHER_STDIO]
    : ['inherit', 'inherit', 'inherit', ...HIGHER_STDIO];
  const PATH = [createManagers(helper), process.env['PATH'], dirname(process.execPath)].join(':');
  // Signals go to the whole process group, and the program decides when to end.
  let isStopping = false;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGQUIT'])
    process.on(signal, () => (isStopping ||= signal === 'SIGTERM'));
  return new Promise((resolve) => {
    const end = (code: number | null, signal: NodeJS.Signals | null): void =>
      resolve(code ?? 128 + constants.signals[signal ?? 'SIGKILL']);
    // A shell exits at once on SIGTERM, while its commands may still be shutting down. So this waits for the pipe,
    // which closes when the last of them has exited.
    const child = spawn(program, args, { stdio, env: { ...process.env, PATH } });
    child.stdout?.once('data', () => onOutput?.()).pipe(process.stderr);
    child
      .on('exit', (code, signal) => (isStopping || onOutput || signal === 'SIGTERM' ? undefined : end(code, signal)))
      .on('close', end)
      .on('error', (error) => resolve(refuse(`Cannot run ${program}: ${error.message}`)));
  });
}

/**
 * Writes shims for the package managers, so that nodes can run scripts without having one.
 * @returns their directory
 */
function createManagers(helper: string): string {
  const directory = join(process.env['NOMAD_ALLOC_DIR'] ?? '.', 'tmp/managers');
  if (mkdirSync(directory, { recursive: true }) === undefined) return directory;
  for (const name of MANAGERS) {
    const script = `#!/bin/sh\nexec ${quote(process.execPath)} ${quote(helper)} manager ${name} "$@"\n`;
    writeFileSync(join(directory, name), script, { mode: 0o755 });
  }
  return directory;
}

/** Does what a package manager would do with `run` or `exec`. */
export function runManager(helper: string, manager: string, words: readonly string[]): Promise<number> {
  const { name, args, isExec, options } = readCall(manager, words);
  const scripts = parseStrings(readFileSync('package.json', 'utf8'), 'scripts');
  if (!isExec && scripts.has(name)) {
    const lines = [`pre${name}`, name, `post${name}`]
      .filter((each) => scripts.has(each))
      .map(
        (each) =>
          `(export npm_lifecycle_event=${quote(each)}; ${[scripts.get(each), ...(each === name ? args.map(quote) : [])].join(' ')}\n)`,
      );
    return runShell(helper, lines.join(' && '));
  }
  if (options.includes('--if-present')) return Promise.resolve(0);
  const isCommand = (process.env['PATH'] ?? '')
    .split(':')
    .some((each) => each.endsWith('/.bin') && existsSync(join(each, name)));
  if (name !== '' && isCommand) return runProgram(helper, name, args);
  return Promise.resolve(
    refuse(`${manager}: "${name}" is neither a script of package.json nor a command in this release.`),
  );
}

interface Call {
  readonly name: string;
  readonly args: readonly string[];
  readonly isExec: boolean;
  /** The options for the package manager itself. */
  readonly options: readonly string[];
}

export function readCall(manager: string, all: readonly string[]): Call {
  const words = [...all];
  const options: string[] = [];
  const next = (): string => {
    while (words[0]?.startsWith('-') === true) options.push(...words.splice(0, 1));
    return words.shift() ?? '';
  };
  const first = manager.endsWith('x') ? 'exec' : next();
  const isExec = first === 'exec' || (first === 'x' && /^(?:npm|bun)$/.test(manager));
  const name = isExec || first === 'run' || first === 'run-script' ? next() : first;
  // npm treats the options before `--` as its own.
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const isOwn = (word: string, at: number): boolean =>
    manager === 'npm' ? at <= end && word.startsWith('-') && !options.includes('--') : at === 0 && word === '--';
  return {
    name: isExec ? name.replace(/(?<=.)@[^@]*$/, '') : name,
    args: words.filter((word, at) => !isOwn(word, at)),
    isExec,
    options: [...options, ...words.filter(isOwn)],
  };
}

function refuse(message: string): number {
  process.stderr.write(`${message}\n`);
  return NOT_FOUND;
}
