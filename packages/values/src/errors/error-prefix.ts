import { errorMessage } from './steppe-error.js';

/** Runs `operation`, and prefixes the message of any error. */
export async function withErrorPrefix<T>(prefix: string, operation: () => Promise<T>): Promise<T> {
  try {
    return await operation();
  } catch (error) {
    throw new Error(`${prefix}${errorMessage(error)}`, { cause: error });
  }
}
