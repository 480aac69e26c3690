import { isSteppeError, parseGoDuration } from '@steppe/values';

const NS_PER_MS = 1e6;

/** Parses a duration. Returns 0 if the text is not a valid duration. */
export function durationMs(text: string | undefined): number | undefined {
  try {
    return text === undefined ? undefined : Number(parseGoDuration(text)) / NS_PER_MS;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
    return 0;
  }
}
