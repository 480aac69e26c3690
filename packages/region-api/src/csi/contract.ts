import { defineContract, inNamespace, LEADER_OF_REGION, type AclRule, type RouteContract } from '@steppe/http';
import {
  flagParameter,
  inRequestedNamespace,
  inSomeNamespace,
  namespacePermission,
  withFilters,
} from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE, oneOf, TEXT } from '@steppe/http/schema';
import { defineResource } from '../resource.js';
import { CAS } from '../shared/cas-parameter.js';
import { READ_JOBS } from '../shared/permissions.js';
import { LIST_CSI_VOLUMES } from '../volumes/contract.js';
import { CSI_ERRORS, csiError } from './errors.js';
import { SNAPSHOTS_BODY, VOLUMES_BODY } from './requests.js';
import {
  CSI_PLUGIN,
  CSI_PLUGIN_STUB,
  CSI_SNAPSHOTS,
  CSI_VOLUME,
  CSI_VOLUMES_WRITTEN,
  EXTERNAL_VOLUMES,
} from './schemas.js';

export const WRITE_CSI_VOLUME = namespacePermission('namespace of the volume', 'csi-write-volume');

const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;
const VOLUME = '/v1/volume/csi/:id+';
const SNAPSHOTS = '/v1/volumes/snapshot';
const SECRETS = 'The header `X-Nomad-CSI-Secrets` adds secrets.';
const REQUIRED = { ...TEXT, isRequired: true };
const PLUGIN_PAGE = {
  ...NAMESPACE,
  plugin_id: REQUIRED,
  per_page: { type: 'integer', minimum: 0 },
  next_token: { ...TEXT, description: '`NextToken` of the previous page.' },
};

const withPluginRead = (rule: AclRule): AclRule => ({ ...rule, requires: [...rule.requires, 'PluginRead'] });

const writeContract = (path: string, summary: string): RouteContract<undefined> =>
  defineContract({
    ...COMMON,
    path,
    methods: ['PUT', 'POST'],
    summary,
    body: VOLUMES_BODY,
    describes: { query: { ...NAMESPACE, ...CAS }, reply: CSI_VOLUMES_WRITTEN },
    acl: withPluginRead(inSomeNamespace(WRITE_CSI_VOLUME)),
  });

/** CSI plugins, volumes and snapshots. The list of volumes shares its route with host volumes. */
export const CSI_API = defineResource({
  name: 'csi',
  errors: CSI_ERRORS,
  routes: () => ({
    listPlugins: defineContract({
      ...COMMON,
      path: '/v1/plugins',
      methods: ['GET'],
      summary: 'List the plugins of a type.',
      describes: { query: { type: oneOf('csi') }, blocks: true, isPaged: true, reply: listOf(CSI_PLUGIN_STUB) },
      acl: { requires: ['PluginList'], tokenErrors: 'plain' },
    }),
    readPlugin: defineContract({
      ...COMMON,
      path: '/v1/plugin/csi/:id+',
      methods: ['GET'],
      summary: 'Read a CSI plugin.',
      describes: { blocks: true, reply: CSI_PLUGIN },
      acl: withFilters({ requires: ['PluginRead'], tokenErrors: 'plain' }, READ_JOBS),
    }),
    read: defineContract({
      ...COMMON,
      path: VOLUME,
      methods: ['GET'],
      summary: 'Read a CSI volume.',
      describes: { query: NAMESPACE, blocks: true, reply: CSI_VOLUME },
      acl: inNamespace('csi-read-volume', 'csi-mount-volume', 'read-job'),
    }),
    register: writeContract(VOLUME, 'Register existing storage as CSI volumes, or update them.'),
    registerWithoutId: writeContract('/v1/volumes', 'Register CSI volumes, or update them.'),
    create: writeContract(`${VOLUME}/create`, 'Create CSI volumes with their storage, or update them.'),
    deregister: defineContract({
      ...COMMON,
      path: VOLUME,
      methods: ['DELETE'],
      summary: 'Deregister an unused CSI volume, and keep its storage.',
      describes: { query: { ...NAMESPACE, force: { ...FLAG, description: 'Even if it cannot be detached.' } } },
      acl: inNamespace('csi-write-volume'),
      parameters: (query) => ({ force: flagParameter(query, 'force') }),
    }),
    delete: defineContract({
      ...COMMON,
      path: `${VOLUME}/delete`,
      methods: ['DELETE'],
      summary: `Delete an unused CSI volume with its storage. ${SECRETS}`,
      describes: { query: NAMESPACE },
      acl: withPluginRead(inNamespace('csi-write-volume')),
    }),
    detach: defineContract({
      ...COMMON,
      path: `${VOLUME}/detach`,
      methods: ['DELETE'],
      summary: 'Detach a CSI volume from a node that no longer uses it.',
      describes: {
        query: {
          ...NAMESPACE,
          node: REQUIRED,
          force: { ...FLAG, description: 'Even if a stopped task on an unreachable node may still write.' },
        },
      },
      acl: withPluginRead(inNamespace('csi-mount-volume')),
      parameters: (query) => {
        if (query.get('node') === '') throw csiError('CSI_REQUEST_INVALID', 'detach requires node ID');
        return { nodeId: query.get('node'), force: flagParameter(query, 'force') };
      },
    }),
    listExternal: defineContract({
      ...COMMON,
      path: '/v1/volumes/external',
      methods: ['GET'],
      summary: 'List the volumes in the storage system of a CSI plugin.',
      describes: { query: PLUGIN_PAGE, reply: EXTERNAL_VOLUMES },
      acl: inRequestedNamespace(LIST_CSI_VOLUMES),
    }),
    listSnapshots: defineContract({
      ...COMMON,
      path: SNAPSHOTS,
      methods: ['GET'],
      summary: `List the snapshots of a CSI plugin. ${SECRETS}`,
      describes: { query: PLUGIN_PAGE, reply: CSI_SNAPSHOTS },
      acl: inRequestedNamespace(LIST_CSI_VOLUMES),
    }),
    createSnapshots: defineContract({
      ...COMMON,
      path: SNAPSHOTS,
      methods: ['PUT', 'POST'],
      summary: `Take snapshots of CSI volumes. ${SECRETS}`,
      body: SNAPSHOTS_BODY,
      describes: { query: NAMESPACE, reply: CSI_SNAPSHOTS },
      acl: withPluginRead(inNamespace('csi-write-volume')),
    }),
    deleteSnapshot: defineContract({
      ...COMMON,
      path: SNAPSHOTS,
      methods: ['DELETE'],
      summary: `Delete a snapshot of a CSI volume. ${SECRETS}`,
      describes: { query: { ...NAMESPACE, plugin_id: REQUIRED, snapshot_id: REQUIRED } },
      acl: withPluginRead(inNamespace('csi-write-volume')),
    }),
  }),
});
