import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const DEPLOYMENT_GROUP: CommandGroup = {
  synopses: { deployment: 'work with deployments' },
  commands: [
    {
      name: 'deployment fail',
      synopsis: 'mark a deployment as failed',
      load: async () => (await import('./deployment-change.js')).deploymentFail,
    },
    {
      name: 'deployment list',
      synopsis: 'list deployments',
      load: async () => (await import('./deployment-list.js')).deploymentList,
    },
    {
      name: 'deployment pause',
      synopsis: 'pause a deployment',
      load: async () => (await import('./deployment-change.js')).deploymentPause,
    },
    {
      name: 'deployment promote',
      synopsis: 'promote the canaries of a deployment',
      load: async () => (await import('./deployment-change.js')).deploymentPromote,
    },
    {
      name: 'deployment resume',
      synopsis: 'resume a paused deployment',
      load: async () => (await import('./deployment-change.js')).deploymentResume,
    },
    {
      name: 'deployment status',
      synopsis: 'list deployments, or show one',
      load: async () => (await import('./deployment-status.js')).deploymentStatus,
    },
    {
      name: 'deployment unblock',
      synopsis: 'unblock a multi-region deployment',
      load: async () => (await import('./deployment-change.js')).deploymentUnblock,
    },
  ],
  kinds: [
    objectKind({
      name: 'deployment',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/deployments', query, options),
      names: (deployments) => deployments.map(({ ID }) => ID),
      loadStatus: async () => (await import('./deployment-status.js')).deploymentStatus,
    }),
  ],
};
