import { collectByKey } from '@steppe/runtime';
import { BUILT_IN_KINDS } from './policy-document.js';
import { checkResource, type AclResource } from './resource.js';

export const NODE_POOL: AclResource = {
  name: 'node_pool',
  capabilities: ['delete', 'read', 'write'],
  policies: { read: ['read'], write: ['delete', 'read', 'write'] },
};

export const HOST_VOLUME: AclResource = {
  name: 'host_volume',
  capabilities: ['mount-readonly', 'mount-readwrite'],
  policies: { read: ['mount-readonly'], write: ['mount-readonly', 'mount-readwrite'] },
};

/**
 * Validates resources whose blocks appear beside the built-in ones.
 * @throws an `Error` that names a resource that is invalid, or whose name is taken
 */
export function checkAddedResources(resources: readonly AclResource[]): void {
  for (const resource of resources) {
    checkResource(resource);
    // The names of built-in blocks are case-insensitive.
    if (BUILT_IN_KINDS.includes(resource.name.toLowerCase()))
      throw new TypeError(`invalid ACL resource "${resource.name}": a built-in block of policies has this name`);
  }
  collectByKey('AclResource', resources, ({ name }) => name.toLowerCase());
}
