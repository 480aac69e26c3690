import type { ApiResponse } from '@steppe/api';
import { errorMessage } from '@steppe/domain';
import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { datedName, requireNewFile } from '../shared/new-file.js';

export const snapshotSave = defineCommand({
  flags: { ...CLIENT_FLAGS, stale: { kind: 'bool', usage: 'let any server respond, possibly with stale data' } },
  takes: '[<file>]',
  help: 'Saves a consistent snapshot of the region’s state to a file.',
  run: async ({ flags, args, io }) => {
    const file = args[0] ?? datedName('steppe-state', '.snap');
    await requireNewFile(file);
    const partial = `${file}.tmp`;
    try {
      const query: Record<string, string> = flags.stale === true ? { stale: '' } : {};
      await write(await clientOf({ flags, io }).download('/v1/operator/snapshot', query), partial);
      await rename(partial, file);
    } catch (error) {
      await rm(partial, { force: true });
      throw new Error(`Error getting snapshot from server: ${errorMessage(error)}`, { cause: error });
    }
    io.writeOut(`State file written to ${file}\n`);
    return 0;
  },
});

/** Writes a snapshot and verifies its digest, so that an incomplete download is not mistaken for a snapshot. */
async function write({ header, body }: ApiResponse, file: string): Promise<void> {
  const hash = createHash('sha256');
  await pipeline(
    async function* () {
      for await (const chunk of body) {
        hash.update(chunk);
        yield chunk;
      }
    },
    // The state contains secrets, so only the owner may read the file.
    createWriteStream(file, { mode: 0o600, flush: true }),
  );
  const digest = `sha-256=${hash.digest('base64')}`;
  if (header('digest') !== digest)
    throw new Error('the digest of the received snapshot does not match that of the server');
}
