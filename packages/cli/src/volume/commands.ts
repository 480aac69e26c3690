import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const VOLUME_GROUP: CommandGroup = {
  synopses: { volume: 'manage volumes', 'volume claim': 'manage claims on sticky volumes' },
  commands: [
    {
      name: 'volume claim delete',
      synopsis: 'delete a claim, so that its group may use another volume',
      load: async () => (await import('./volume-claim.js')).volumeClaimDelete,
    },
    {
      name: 'volume claim list',
      synopsis: 'list the claims of task groups on sticky volumes',
      load: async () => (await import('./volume-claim.js')).volumeClaimList,
    },
    {
      name: 'volume create',
      synopsis: 'create a host volume on a node',
      load: async () => (await import('./volume.js')).volumeCreate,
    },
    {
      name: 'volume delete',
      synopsis: 'delete a host volume',
      load: async () => (await import('./volume.js')).volumeDelete,
    },
    {
      name: 'volume init',
      synopsis: 'write an example volume specification',
      load: async () => (await import('./volume-init.js')).volumeInit,
    },
    {
      name: 'volume register',
      synopsis: 'register an existing directory of a node as a volume',
      load: async () => (await import('./volume.js')).volumeRegister,
    },
    {
      name: 'volume status',
      synopsis: 'list host volumes, or show one',
      load: async () => (await import('./volume.js')).volumeStatus,
    },
  ],
  kinds: [
    objectKind({
      name: 'claim',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/volumes/claims', query, options),
      names: (claims) => claims.flatMap(({ ID }) => ID ?? []),
    }),
    objectKind({
      name: 'volume',
      isUuid: true,
      list: (client, query, options) => client.page('/v1/volumes', { ...query, type: 'host' }, options),
      names: (volumes) => volumes.map(({ ID }) => ID),
    }),
  ],
};
