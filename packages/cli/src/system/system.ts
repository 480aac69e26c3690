import { withErrorPrefix } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';

export const systemGc = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Runs garbage collection now. Servers also run it periodically.',
  run: async ({ flags, io }) => {
    await withErrorPrefix('Error running system garbage-collection: ', () =>
      createCommandClient({ flags, io }).put('/v1/system/gc'),
    );
    return 0;
  },
});

export const systemReconcileSummaries = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Reconciles the summaries of all jobs.',
  run: async ({ flags, io }) => {
    await withErrorPrefix('Error running system summary reconciliation: ', () =>
      createCommandClient({ flags, io }).put('/v1/system/reconcile/summaries'),
    );
    return 0;
  },
});
