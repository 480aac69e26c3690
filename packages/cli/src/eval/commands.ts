import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const EVAL_GROUP: CommandGroup = {
  synopses: { eval: 'work with evaluations' },
  commands: [
    {
      name: 'eval delete',
      synopsis: 'delete evaluations',
      load: async () => (await import('./eval-delete.js')).evalDelete,
    },
    {
      name: 'eval list',
      synopsis: 'list evaluations',
      load: async () => (await import('./eval-list.js')).evalList,
    },
    {
      name: 'eval status',
      legacyAlias: 'eval-status',
      synopsis: 'show an evaluation',
      load: async () => (await import('./eval-status.js')).evalStatus,
    },
  ],
  kinds: [
    objectKind({
      name: 'evaluation',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/evaluations', query, options),
      names: (evals) => evals.map(({ ID }) => ID),
      loadStatus: async () => (await import('./eval-status.js')).evalStatus,
    }),
  ],
};
