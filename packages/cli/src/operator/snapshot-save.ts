import type { ApiResponse } from '@steppe/api';
import { replaceFile } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { createHash } from 'node:crypto';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { datedName, requireNewFile } from '../shared/new-file.js';

export const snapshotSave = defineCommand({
  flags: { ...CLIENT_FLAGS, stale: { kind: 'bool', usage: 'let any server respond, possibly with stale data' } },
  takes: '[<file>]',
  help: 'Saves a consistent snapshot of the region’s state to a file.',
  run: async ({ flags, args, io }) => {
    const file = args[0] ?? datedName('steppe-state', '.snap');
    await requireNewFile(file);
    try {
      const query: Record<string, string> = flags.stale === true ? { stale: '' } : {};
      const response = await createCommandClient({ flags, io }).download('/v1/operator/snapshot', query);
      // The state contains secrets, so only the owner may read the file, which is the default.
      await replaceFile(file, verifyBody(response), { temporary: `${file}.tmp` });
    } catch (error) {
      throw new Error(`Error getting snapshot from server: ${errorMessage(error)}`, { cause: error });
    }
    io.writeOut(`State file written to ${file}\n`);
    return 0;
  },
});

/** Yields a snapshot and verifies its digest, so that an incomplete download is not mistaken for a snapshot. */
async function* verifyBody({ header, body }: ApiResponse): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  for await (const chunk of body) {
    hash.update(chunk);
    yield chunk;
  }
  const digest = `sha-256=${hash.digest('base64')}`;
  if (header('digest') !== digest)
    throw new Error('the digest of the received snapshot does not match that of the server');
}
