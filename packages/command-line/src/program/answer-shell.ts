import { accessSync, constants } from 'node:fs';
import { homedir } from 'node:os';
import { buildCompletionText } from '../completion/completion.js';
import type { TypedLine } from '../completion/typed-line.js';
import { changeCompletion } from '../install/change-completion.js';
import { written } from './written.js';

/** A program that completes its own command lines. */
export interface CompletingProgram {
  /** Name of the executable. */
  readonly name: string;
  /** Completions for the word at the cursor. */
  readonly candidates: (line: TypedLine) => Promise<readonly string[]>;
}

/**
 * Completes a command line if a shell asks for it, and handles `-autocomplete-install` and `-autocomplete-uninstall`.
 * @returns the exit code; `undefined` if this is a normal invocation
 */
export async function answerShell(
  { name, candidates }: CompletingProgram,
  process: NodeJS.Process,
): Promise<number | undefined> {
  const { env, argv, stdout, stderr } = process;
  const args = argv.slice(2);
  if ((env['COMP_LINE'] ?? '') !== '') {
    // The user is typing, so nothing but candidates may appear.
    process.removeAllListeners('warning');
    await written(stdout, await buildCompletionText({ environment: env, args }, candidates));
    // Exiting would block on a pending DNS lookup, which can take a minute.
    if (process.getActiveResourcesInfo().includes('GetAddrInfoReqWrap')) process.kill(process.pid, 'SIGKILL');
    return 0;
  }
  if (!/^--?autocomplete-(un)?install$/.test(args[0] ?? '')) return undefined;
  const program = { name, command: findCommand(process) };
  const directories = {
    home: homedir(),
    config: env['XDG_CONFIG_HOME'] || undefined,
    zsh: env['ZDOTDIR'] || undefined,
  };
  const { code, out, error } = changeCompletion(args, program, directories);
  await written(stdout, out);
  await written(stderr, error);
  return code;
}

/** The command that starts this program. */
function findCommand({ argv, execPath }: NodeJS.Process): readonly string[] {
  const file = argv[1] ?? '';
  try {
    accessSync(file, constants.X_OK);
    return [file];
  } catch {
    return [execPath, file];
  }
}
