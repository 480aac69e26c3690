import { errorMessage } from '@steppe/values';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { fileArgument, openSnapshot } from './snapshot-file.js';

export const snapshotRestore = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<file>',
  help: 'Replaces the state of the region with a snapshot file.',
  run: async ({ flags, args, io }) => {
    const snapshot = await openSnapshot(fileArgument(args));
    try {
      await createCommandClient({ flags, io }).upload('/v1/operator/snapshot', {}, snapshot);
    } catch (error) {
      throw new Error(`Failed to restore snapshot: ${errorMessage(error)}`, { cause: error });
    }
    io.writeOut('Snapshot Restored\n');
    return 0;
  },
});
