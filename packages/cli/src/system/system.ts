import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/error-prefix.js';

export const systemGc = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Deletes objects that are no longer needed. Servers do this in the background.',
  run: async ({ flags, io }) => {
    await explained('Error running system garbage-collection: ', () => clientOf({ flags, io }).put('/v1/system/gc'));
    return 0;
  },
});

export const systemReconcileSummaries = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Recomputes the summaries of all jobs.',
  run: async ({ flags, io }) => {
    await explained('Error running system summary reconciliation: ', () =>
      clientOf({ flags, io }).put('/v1/system/reconcile/summaries'),
    );
    return 0;
  },
});
