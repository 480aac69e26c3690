import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const SERVER_GROUP: CommandGroup = {
  synopses: { server: 'work with servers' },
  commands: [
    {
      name: 'server force-leave',
      legacyAlias: 'server-force-leave',
      synopsis: 'mark a failed server as left',
      load: async () => (await import('./server-force-leave.js')).serverForceLeave,
    },
    {
      name: 'server join',
      legacyAlias: 'server-join',
      synopsis: 'join the gossip pools at the given addresses',
      load: async () => (await import('./server-join.js')).serverJoin,
    },
    {
      name: 'server members',
      legacyAlias: 'server-members',
      synopsis: 'list the servers of the gossip pool and their leaders',
      load: async () => (await import('./server-members.js')).serverMembers,
    },
    {
      name: 'server suspicions',
      synopsis: 'list failure suspicions of the gossip pool',
      load: async () => (await import('./server-suspicions.js')).serverSuspicions,
    },
  ],
  kinds: [
    objectKind({
      name: 'member',
      isUuid: false,
      list: (client, _query, options) => client.page('/v1/agent/members', {}, options),
      names: ({ Members }) => Members.map(({ Name }) => Name),
    }),
    objectKind({
      name: 'region',
      isUuid: false,
      list: (client, _query, options) => client.page('/v1/regions', {}, options),
      names: (regions) => regions,
    }),
  ],
};
