import { JSON_OBJECT, tryDecodeJson } from '@steppe/domain/decoding/internal';
import { captureProgram, requireMounts } from '@steppe/runtime/internal';
import { dirname } from 'node:path';

export interface ProgramResult {
  /** The JSON object that it has printed; `undefined` for any other output. */
  readonly reply: Readonly<Record<string, unknown>> | undefined;
  /** `undefined` if it has exited with status 0. */
  readonly failure: string | undefined;
}

/** Runs a program in its own directory. Its standard error is discarded, because it may contain secrets. */
export async function askProgram(
  file: string,
  args: readonly string[],
  { env, signal }: { readonly env: Readonly<Record<string, string>>; readonly signal: AbortSignal },
): Promise<ProgramResult> {
  await requireMounts(file);
  const { failure, stdout } = await captureProgram(file, args, {
    env,
    signal,
    cwd: dirname(file),
    hasOwnGroup: true,
    timeoutMs: Number.POSITIVE_INFINITY,
  });
  return { failure, reply: tryDecodeJson(JSON_OBJECT, stdout.toString()) };
}
