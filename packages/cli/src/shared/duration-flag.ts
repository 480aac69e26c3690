import { isSteppeError, parseGoDuration } from '@steppe/values';
import { UsageError } from './command.js';

/** Parses a flag's value, such as `30m`, to nanoseconds. @throws UsageError unless it is a positive duration */
export function positiveDuration(flag: string, text: string): number {
  try {
    const nanoseconds = Number(parseGoDuration(text));
    if (nanoseconds > 0) return nanoseconds;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
  }
  throw new UsageError(`${flag} must be a positive duration such as 30m, got ${text}`);
}
