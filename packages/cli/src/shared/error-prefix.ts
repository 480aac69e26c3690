import { errorMessage } from '@steppe/values';

/** Runs `ask`, and puts `prefix` in front of its error message. */
export async function explained<T>(prefix: string, ask: () => Promise<T>): Promise<T> {
  try {
    return await ask();
  } catch (error) {
    throw new Error(`${prefix}${errorMessage(error)}`, { cause: error });
  }
}
