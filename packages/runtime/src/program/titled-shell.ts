import { shellQuote } from './shell-quote.js';

// Shells that process lists show with a title instead of their script and arguments. These travel in the environment,
// which is a private copy like the command line: there is no file that a task could change or an upgrade remove.

export interface TitledScript {
  /** One line, which starts with the name of the helper. The script gets it as `$0`. */
  readonly title: string;
  readonly script: string;
}

const SCRIPT = 'STEPPE_SH';
/** Each argument has its own variable, because the kernel limits the length of each. */
const ARGUMENT = 'STEPPE_SH_';
const SHELL = ['/bin/sh', '-c', `eval "$${SCRIPT}"`] as const;

/**
 * Sets the name that `top` and the kernel's messages show. It must not fork: the first child after `unshare --pid`
 * becomes PID 1.
 */
const RENAME = process.platform === 'linux' ? 'echo -n "${0%% *}" 2>&- >/proc/self/comm' : ':';

/** A command that runs a script with these arguments, and the variables that it needs. Its children do not get them. */
export function titledShell(
  { title, script }: TitledScript,
  args: readonly string[],
): { readonly words: readonly [string, ...string[]]; readonly env: Readonly<Record<string, string>> } {
  const carried = args.map((value, i) => [`${ARGUMENT}${i}`, value] as const);
  const restore = `set -- ${carried.map(([name]) => `"$${name}"`).join(' ')}`;
  const forget = `unset ${SCRIPT} ${carried.map(([name]) => name).join(' ')}`;
  return {
    words: [...SHELL, title],
    env: { ...Object.fromEntries(carried), [SCRIPT]: `${restore}; ${forget}; ${RENAME}; ${script}` },
  };
}

/**
 * Like {@link titledShell}, as a prefix for the script's arguments: for the middle of a command line, where no variables
 * can be set. It costs one more `exec`.
 * @param through - a program with its arguments, which starts the shell and stays in the process list. It may enter
 *   a root in which `/proc` cannot be trusted, so the shell behind it writes nothing there
 */
export const titledShellPrefix = (
  { title, script }: TitledScript,
  through: readonly string[] = [],
): readonly string[] => [
  '/bin/sh',
  '-c',
  `${SCRIPT}=$1 steppe_restore= steppe_forget=
shift
while [ $# -gt 0 ]; do
  export "${ARGUMENT}$#=$1"
  steppe_restore="$steppe_restore \\"\\$${ARGUMENT}$#\\"" steppe_forget="$steppe_forget ${ARGUMENT}$#"
  shift
done
export ${SCRIPT}="set --$steppe_restore; unset ${SCRIPT}$steppe_forget; $${SCRIPT}"
exec ${[...through, ...SHELL].map(shellQuote).join(' ')} "$0"`,
  title,
  through.length === 0 ? `${RENAME}; ${script}` : script,
];
