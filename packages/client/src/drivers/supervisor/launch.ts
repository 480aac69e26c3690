import { shellQuote } from '@steppe/runtime/internal';
import { TOOL_PATH, type SystemTools } from '../../host/system-tools.js';

type Variables = Readonly<Record<string, string>>;

/** A command of a job, and the programs that isolate it or change its user. */
export interface JobCommand {
  /** Runs with the agent's privileges. */
  readonly launcher: readonly string[];
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly env: Variables;
  /** Working directory; `undefined` if the launcher chooses it. */
  readonly folder: string | undefined;
}

/** Parameters for the first process. */
export interface Launch {
  readonly words: readonly string[];
  readonly env: Variables;
  readonly cwd: string;
}

/**
 * Builds a command line in which the job's environment, search path and working directory take effect only after the
 * launcher. Until then, the values are carried in variables with neutral names, which no program acts on and which
 * process lists do not show.
 * @throws an `Error` if a variable or an argument contains a null character
 */
export function launchOf({ launcher, command, env, folder }: JobCommand, tools: SystemTools): Launch {
  assertNoNull({ command, env });
  const variables = Object.entries(env);
  // `env` would mistake a path that contains `=` for an assignment.
  const words = command[0]?.includes('=') === true ? ['/bin/sh', '-c', 'exec "$0" "$@"', ...command] : command;
  const values = [...variables.map(([, value]) => value), ...words];
  const names = variables.map(([name]) => name);
  const apply = tools.hasEnvTemplates ? withEnvTemplate(names, words.length) : withShell(names, words.length);
  const isLaunched = launcher.length > 0;
  const enter = isLaunched && folder !== undefined ? ['/bin/sh', '-c', 'cd -- "$0" && exec "$@"', folder] : [];
  return {
    words: [...launcher, ...enter, ...apply],
    env: { PATH: TOOL_PATH, ...Object.fromEntries(values.map((value, i) => [`V${i}`, value])) },
    cwd: isLaunched ? '/' : (folder ?? '/'),
  };
}

/** The error of `spawn` would name the carrier, and quote a value that may be secret. */
function assertNoNull({ command, env }: Pick<JobCommand, 'command' | 'env'>): void {
  const [name] = Object.entries(env).find((entry) => entry.some((text) => text.includes('\0'))) ?? [];
  if (name !== undefined) throw new Error(`environment variable ${JSON.stringify(name)} contains a null character`);
  const at = command.findIndex((word) => word.includes('\0'));
  if (at !== -1) throw new Error(`${at === 0 ? 'the command' : `argument ${at}`} contains a null character`);
}

const carried = (from: number, count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `"\${V${from + i}}"`);

function withEnvTemplate(names: readonly string[], wordCount: number): readonly string[] {
  const assignments = names.map((name, i) => `'${name.replace(/[\\']/g, '\\$&')}'=\${V${i}}`);
  return ['env', '-i', '-S', ['--', ...assignments, ...carried(names.length, wordCount)].join(' ')];
}

/** For an `env` without `-S`. Shells export only names that they know, so `env` adds the others. */
function withShell(names: readonly string[], wordCount: number): readonly string[] {
  const count = names.length + wordCount;
  const assign = (name: string, i: number): string => `${shellQuote(name)}="\${${i + 2}}"`;
  const isPlain = (name: string): boolean => /^[A-Za-z_]\w*$/.test(name);
  const script = [
    // As positional parameters, the values are safe from a job whose own variables are named like the carriers.
    `set -- "$(command -v env)" ${carried(0, count).join(' ')}`,
    `unset PATH ${Array.from({ length: count }, (_, i) => `V${i}`).join(' ')}`,
    ...names.flatMap((name, i) => (isPlain(name) ? [`export ${assign(name, i)}`] : [])),
    [
      'exec "$1" --',
      ...names.flatMap((name, i) => (isPlain(name) ? [] : [assign(name, i)])),
      ...Array.from({ length: wordCount }, (_, i) => `"\${${names.length + i + 2}}"`),
    ].join(' '),
  ];
  return ['/bin/sh', '-c', script.join('\n')];
}
