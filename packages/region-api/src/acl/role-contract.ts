import type { AgentConfig } from '@steppe/config';
import { LEADER_OF_REGION } from '@steppe/http';
import { AUTHORITATIVE } from '@steppe/http/internal';
import { listOf, PREFIX } from '@steppe/http/schema';
import { HASH } from '../shared/hash-parameter.js';
import { aclContract, failingAclRoute, MANAGEMENT_DENIED } from './acl-contract.js';
import { aclError } from './errors.js';
import { ROLE_BODY } from './requests.js';
import { ACL_ROLE } from './schemas.js';

/** `/v1/acl/roles` and `/v1/acl/role/…`. Callers can read their own roles. */
export const roleContracts = (config: AgentConfig) => ({
  listRoles: aclContract(config, {
    path: '/v1/acl/roles',
    methods: ['GET'],
    summary: 'List roles: all for management tokens, otherwise those of the caller.',
    describes: { query: PREFIX, blocks: true, reply: listOf(ACL_ROLE) },
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  createRole: aclContract(config, {
    path: '/v1/acl/role',
    methods: ['PUT', 'POST'],
    summary: 'Create a role.',
    body: ROLE_BODY,
    describes: { reply: ACL_ROLE },
    answeredBy: AUTHORITATIVE,
    acl: MANAGEMENT_DENIED,
  }),
  readRoleByName: aclContract(config, {
    path: '/v1/acl/role/name/:name',
    methods: ['GET'],
    summary: 'Read a role by name.',
    describes: { blocks: true, reply: ACL_ROLE },
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  roleWithoutName: failingAclRoute(
    config,
    {
      path: '/v1/acl/role/name/',
      methods: ['GET'],
      summary: 'Report a missing role name.',
    },
    () => aclError('ACL_ROLE_NAME_MISSING'),
  ),
  readRole: aclContract(config, {
    path: '/v1/acl/role/:id',
    methods: ['GET'],
    summary: 'Read a role.',
    describes: { blocks: true, reply: ACL_ROLE },
    answeredBy: LEADER_OF_REGION,
    acl: undefined,
  }),
  updateRole: aclContract(config, {
    path: '/v1/acl/role/:id',
    methods: ['PUT', 'POST'],
    summary: 'Change a role.',
    body: ROLE_BODY,
    describes: { query: HASH, reply: ACL_ROLE },
    answeredBy: AUTHORITATIVE,
    acl: MANAGEMENT_DENIED,
  }),
  deleteRole: aclContract(config, {
    path: '/v1/acl/role/:id',
    methods: ['DELETE'],
    summary: 'Delete a role.',
    describes: {},
    answeredBy: AUTHORITATIVE,
    acl: MANAGEMENT_DENIED,
  }),
  roleWithoutId: failingAclRoute(
    config,
    {
      path: '/v1/acl/role/',
      methods: ['GET', 'PUT', 'POST', 'DELETE'],
      summary: 'Report a missing role id.',
    },
    () => aclError('ACL_ROLE_ID_MISSING'),
  ),
  invalidRolePath: failingAclRoute(
    config,
    {
      path: '/v1/acl/role/*',
      methods: ['GET'],
      summary: 'Report an invalid path below a role.',
    },
    () => aclError('ACL_ROLE_URI_INVALID'),
  ),
});
