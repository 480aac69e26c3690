import type { ApiClient } from '@steppe/api';
import { errorMessage } from '@steppe/domain';
import type { CliIo } from './cli-io.js';

interface Asked {
  readonly path: string;
  readonly query: Readonly<Record<string, string>>;
}

/**
 * Resource usage measured by a node. If the node cannot be reached, prints a warning to standard error and returns `undefined`,
 * because the rest of the output is still useful.
 */
export async function retrieveStats(client: ApiClient, { path, query }: Asked, io: CliIo): Promise<unknown> {
  try {
    return await client.get(path, query);
  } catch (error) {
    io.writeError(`Couldn't retrieve stats: ${errorMessage(error)}\n`);
    return undefined;
  }
}
