import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const SERVICE_GROUP: CommandGroup = {
  synopses: { service: 'work with service registrations' },
  commands: [
    {
      name: 'service delete',
      synopsis: 'delete an instance of a service',
      load: async () => (await import('./service.js')).serviceDelete,
    },
    {
      name: 'service info',
      synopsis: 'list the instances of a service',
      load: async () => (await import('./service.js')).serviceInfo,
    },
    {
      name: 'service list',
      synopsis: 'list registered services',
      load: async () => (await import('./service.js')).serviceList,
    },
  ],
  kinds: [
    objectKind({
      name: 'service name',
      isUuid: false,
      list: (client, query, options) => client.page('/v1/services', { ...query, healthy: false }, options),
      names: (namespaces) => namespaces.flatMap(({ Services }) => Services.map(({ ServiceName }) => ServiceName)),
    }),
  ],
};
