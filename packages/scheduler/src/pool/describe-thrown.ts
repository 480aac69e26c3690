import { errorMessage } from '@steppe/values';

/** The message of what foreign code threw, which may be a value that cannot even be converted to a string. */
export function describeThrown(thrown: unknown): string {
  try {
    return errorMessage(thrown);
  } catch {
    return 'a value without a message';
  }
}
