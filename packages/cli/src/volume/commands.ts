import type { CommandGroup } from '../shared/command-group.js';
import { objectKind } from '../shared/object-kind.js';

export const VOLUME_GROUP: CommandGroup = {
  synopses: {
    volume: 'manage volumes',
    'volume claim': 'manage claims on sticky volumes',
    'volume snapshot': 'manage snapshots of CSI volumes',
  },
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
      synopsis: 'create a host volume or a CSI volume',
      load: async () => (await import('./volume-write.js')).volumeCreate,
    },
    {
      name: 'volume delete',
      synopsis: 'delete a volume with its content',
      load: async () => (await import('./volume-remove.js')).volumeDelete,
    },
    {
      name: 'volume deregister',
      synopsis: 'remove a CSI volume, and keep its data',
      load: async () => (await import('./volume-remove.js')).volumeDeregister,
    },
    {
      name: 'volume detach',
      synopsis: 'detach a CSI volume from a node',
      load: async () => (await import('./volume-remove.js')).volumeDetach,
    },
    {
      name: 'volume init',
      synopsis: 'write an example volume specification',
      load: async () => (await import('./volume-init.js')).volumeInit,
    },
    {
      name: 'volume register',
      synopsis: 'register an existing directory or CSI volume',
      load: async () => (await import('./volume-write.js')).volumeRegister,
    },
    {
      name: 'volume snapshot create',
      synopsis: 'create a snapshot of a CSI volume',
      load: async () => (await import('./volume-snapshot.js')).snapshotCreate,
    },
    {
      name: 'volume snapshot delete',
      synopsis: 'delete a snapshot',
      load: async () => (await import('./volume-snapshot.js')).snapshotDelete,
    },
    {
      name: 'volume snapshot list',
      synopsis: 'list the snapshots of a CSI plugin',
      load: async () => (await import('./volume-snapshot.js')).snapshotList,
    },
    {
      name: 'volume status',
      synopsis: 'list volumes, or show one',
      load: async () => (await import('./volume-status.js')).volumeStatus,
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
    objectKind({
      name: 'volume',
      isUuid: false,
      isSecondary: true,
      list: (client, query, options) => client.page('/v1/volumes?type=csi', query, options),
      names: (volumes) => volumes.map(({ ID }) => ID),
      loadStatus: async () => (await import('./volume-status.js')).volumeStatus,
    }),
  ],
};
