import { captureProgram } from '@steppe/runtime/internal';
import { TOOL_PATH } from './system-tools.js';

/**
 * Runs a system program and resolves with its stdout. Rejects with its stderr; the error has a `code` if the program could
 * not be started, has timed out, or was killed.
 * @param input - its stdin
 */
export type RunProgram = (program: string, args: readonly string[], input?: string) => Promise<string>;

const OPTIONS = { env: { PATH: TOOL_PATH }, timeoutMs: 30_000, maxOutputBytes: 64 * 1_024 * 1_024 };

export const runProgram: RunProgram = async (program, args, input = '') => {
  const { stdout, stderr, failure, signal } = await captureProgram(program, args, { ...OPTIONS, input }).catch(
    (error: Error) => {
      throw Object.assign(error, { message: `${program}: ${error.message}` });
    },
  );
  if (failure === undefined) return stdout.toString();
  throw Object.assign(new Error(`${program} ${args.join(' ')}: ${stderr || failure}`), signal && { code: signal });
};
