import { errorMessage } from '@steppe/values';
import type { CliIo } from './cli-io.js';

/**
 * Resource usage measured by a node. If the node cannot be reached, prints a warning to standard error and returns `undefined`,
 * because the rest of the output is still useful.
 */
export async function retrieveStats<T>(request: Promise<T>, io: CliIo): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    io.writeError(`Couldn't retrieve stats: ${errorMessage(error)}\n`);
    return undefined;
  }
}
