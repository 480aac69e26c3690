import { DYNAMIC_VOLUME_WIRE, type DynamicVolume } from '@steppe/domain/internal';
import { defineContract, inNamespace, jsonBody, LEADER_OF_REGION, type RouteContract } from '@steppe/http';
import {
  checkedLater,
  decodedBody,
  flagParameter,
  inRequestedNamespace,
  inSomeNamespace,
  namespaceOf,
  namespacePermission,
  withFilters,
} from '@steppe/http/internal';
import { FLAG, listOf, NAMESPACE, oneOf, PREFIX, TEXT } from '@steppe/http/schema';
import { isObject } from '@steppe/values/internal';
import { CSI_VOLUME_STUB } from '../csi/schemas.js';
import { defineResource } from '../resource.js';
import { VOLUME_NODES } from '../shared/permissions.js';
import { INDEX } from '../shared/read-meta.js';
import { VOLUME_ERRORS } from './errors.js';
import { VOLUME, VOLUME_CLAIM, VOLUME_REQUEST, VOLUME_STUB, VOLUME_WRITTEN } from './schemas.js';

export const LIST_CSI_VOLUMES = namespacePermission(
  'namespace',
  'csi-list-volume',
  'csi-read-volume',
  'csi-mount-volume',
  'list-jobs',
);
export const READ_CSI_VOLUMES = namespacePermission('namespace', 'csi-read-volume', 'csi-mount-volume', 'read-job');
export const READ_VOLUMES = namespacePermission('namespace', 'host-volume-read');
export const DELETE_CLAIM = namespacePermission('namespace of the claim', 'host-volume-delete');
export const WRITE_VOLUME = {
  create: namespacePermission('namespace of the volume', 'host-volume-create'),
  register: namespacePermission('namespace of the volume', 'host-volume-register'),
} as const;

export const VOLUME_BODY = decodedBody(VOLUME_REQUEST, (body, { query }): DynamicVolume => {
  const json = jsonBody(body);
  const given = DYNAMIC_VOLUME_WIRE.decode((isObject(json) ? json['Volume'] : undefined) ?? {}, 'Volume');
  return { ...given, namespace: given.namespace || namespaceOf(query) };
});

const WITH_SUFFIX = '/v1/volume/host/*';
const COMMON = { commonParameters: true, answeredBy: LEADER_OF_REGION } as const;

/** `/v1/volumes` and `/v1/volume/…`: dynamic host volumes, and the list of CSI volumes. */
export const VOLUMES_API = defineResource({
  name: 'volumes',
  errors: VOLUME_ERRORS,
  routes: () => ({
    list: defineContract({
      ...COMMON,
      path: '/v1/volumes',
      methods: ['GET'],
      summary: 'List the volumes of a type; filters and pages apply to the type csi.',
      describes: {
        query: { ...NAMESPACE, type: oneOf('host', 'csi'), node_id: TEXT, node_pool: TEXT, plugin_id: TEXT },
        blocks: true,
        isPaged: true,
        reply: { anyOf: [listOf(VOLUME_STUB), listOf(CSI_VOLUME_STUB)] },
      },
      acl: checkedLater(
        LIST_CSI_VOLUMES.labeled((check) => `with type=csi ${check}`),
        READ_CSI_VOLUMES.labeled((check) => `for a filter on fields that the list lacks ${check}`),
        READ_VOLUMES.labeled((check) => `with type=host ${check}`),
      ),
    }),
    listClaims: defineContract({
      ...COMMON,
      path: '/v1/volumes/claims',
      methods: ['GET'],
      summary: 'List the volumes that groups have claimed with `sticky`.',
      describes: {
        query: { ...NAMESPACE, ...PREFIX, job_id: TEXT, task_group: TEXT, volume_name: TEXT },
        blocks: true,
        reply: listOf(VOLUME_CLAIM),
      },
      acl: checkedLater(READ_VOLUMES),
    }),
    deleteClaim: defineContract({
      ...COMMON,
      path: '/v1/volumes/claim/:id',
      methods: ['DELETE'],
      summary: 'Delete a claim, so that its group may use another volume.',
      describes: { query: NAMESPACE, reply: INDEX },
      acl: checkedLater(DELETE_CLAIM),
    }),
    create: writeContract('create', 'Create a volume on a node.'),
    register: writeContract('register', 'Offer a directory of a node as a volume.'),
    read: readContract('/v1/volume/host/:id', 'Read a volume of a node.'),
    delete: deleteContract('/v1/volume/host/:id', 'Delete a volume of a node, with its content.'),
    // Nomad: whatever follows the ID or the operation is ignored, as in `/v1/volume/host/:id/delete`.
    createWithSuffix: writeContract('create', 'Create a volume, and ignore the rest of the path.', '/*'),
    registerWithSuffix: writeContract('register', 'Register a volume, and ignore the rest of the path.', '/*'),
    readWithSuffix: readContract(WITH_SUFFIX, 'Read a volume, and ignore the path after its ID.'),
    deleteWithSuffix: deleteContract(WITH_SUFFIX, 'Delete a volume, and ignore the path after its ID.'),
  }),
});

function writeContract(operation: 'create' | 'register', summary: string, suffix = ''): RouteContract<undefined> {
  return defineContract({
    ...COMMON,
    path: `/v1/volume/host/${operation}${suffix}`,
    methods: ['PUT', 'POST'],
    summary,
    body: VOLUME_BODY,
    describes: { query: NAMESPACE, reply: VOLUME_WRITTEN },
    acl: withFilters(inSomeNamespace(WRITE_VOLUME[operation]), VOLUME_NODES),
  });
}

function readContract(path: string, summary: string): RouteContract<undefined> {
  return {
    ...COMMON,
    path,
    methods: ['GET'],
    summary,
    describes: { query: NAMESPACE, blocks: true, reply: VOLUME },
    acl: inRequestedNamespace(READ_VOLUMES),
  };
}

function deleteContract(path: string, summary: string): RouteContract<{ force: boolean }> {
  return {
    ...COMMON,
    path,
    methods: ['DELETE'],
    summary,
    describes: { query: { ...NAMESPACE, force: FLAG }, reply: INDEX },
    acl: inNamespace('host-volume-delete'),
    parameters: (query) => ({ force: flagParameter(query, 'force') }),
  };
}
