import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const NAMESPACE_GROUP: CommandGroup = {
  synopses: { namespace: 'manage namespaces' },
  commands: [
    {
      name: 'namespace apply',
      synopsis: 'create or replace a namespace',
      load: async () => (await import('./namespace.js')).namespaceApply,
    },
    {
      name: 'namespace delete',
      synopsis: 'delete a namespace',
      load: async () => (await import('./namespace.js')).namespaceDelete,
    },
    {
      name: 'namespace inspect',
      synopsis: 'show a namespace as JSON',
      load: async () => (await import('./namespace.js')).namespaceInspect,
    },
    {
      name: 'namespace list',
      synopsis: 'list namespaces',
      load: async () => (await import('./namespace.js')).namespaceList,
    },
    {
      name: 'namespace status',
      synopsis: 'show a namespace',
      load: async () => (await import('./namespace.js')).namespaceStatus,
    },
  ],
  kinds: [
    objectKind({
      name: 'namespace',
      isUuid: false,
      list: (client, query, options) => client.page('/v1/namespaces', query, options),
      names: (namespaces) => namespaces.map(({ Name }) => Name),
      loadStatus: async () => (await import('./namespace.js')).namespaceStatus,
    }),
  ],
};
