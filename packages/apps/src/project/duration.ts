import { isSteppeError, parseGoDuration } from '@steppe/values';

const NS_PER_MS = 1e6;

/** 0 if the text is no duration. */
export function durationMs(text: string | undefined): number | undefined {
  try {
    return text === undefined ? undefined : Number(parseGoDuration(text)) / NS_PER_MS;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
    return 0;
  }
}
