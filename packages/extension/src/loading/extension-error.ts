import { SteppeError } from '@steppe/values';

/** The error for an extension that cannot be loaded. Its message is one line. */
export function extensionError(
  extension: string,
  problem: string,
  cause?: unknown,
): SteppeError<{ readonly code: 'EXTENSION_NOT_LOADED'; readonly extension: string }> {
  const message = `extension "${extension}": ${problem.trim().replaceAll(/(?<!\s)[^\S\n]*\n\s*/g, ' ')}`;
  return new SteppeError({ code: 'EXTENSION_NOT_LOADED', extension }, message, cause === undefined ? {} : { cause });
}
