import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const SCALING_GROUP: CommandGroup = {
  synopses: { scaling: 'work with scaling policies', 'scaling policy': 'show scaling policies' },
  commands: [
    {
      name: 'scaling policy info',
      synopsis: 'show a scaling policy',
      load: async () => (await import('./scaling-policy.js')).scalingPolicyInfo,
    },
    {
      name: 'scaling policy list',
      synopsis: 'list scaling policies',
      load: async () => (await import('./scaling-policy.js')).scalingPolicyList,
    },
  ],
  kinds: [
    objectKind({
      name: 'scaling policy',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/scaling/policies', query, options),
      names: (policies) => policies.map(({ ID }) => ID),
    }),
  ],
};
