import type { AclResource } from '@steppe/acl';
import { encodeAclToken } from '@steppe/domain';
import type { MountedRoutes } from '@steppe/http/internal';
import { json, type ApiRequest, type Reply } from '@steppe/http';
import type {
  AclBootstrap,
  AclPolicies,
  AclRoles,
  AclTokens,
  OneTimeTokens,
  StateReads,
} from '@steppe/region/internal';
import type { StateStore } from '@steppe/state';
import type { HandlersOf } from '../resource.js';
import type { ACL_API } from './contract.js';
import { ExplainHandler } from './explain-handler.js';
import { PolicyHandlers } from './policy-handlers.js';
import { BOOTSTRAP_BODY } from './requests.js';
import { RoleHandlers } from './role-handlers.js';
import { TokenHandlers } from './token-handlers.js';
import { writeHeaders } from './write-headers.js';

interface AclHandlersDeps {
  readonly aclEnabled: boolean;
  readonly enableDebug: boolean;
  readonly mounted: MountedRoutes;
  readonly resources: readonly AclResource[];
  readonly reads: StateReads;
  readonly state: StateStore;
  readonly bootstrap: AclBootstrap;
  /** Whether a caller with this address is untrusted: it is neither on a server nor known to have a certificate. */
  readonly isUntrusted: (address: string) => boolean;
  readonly policies: AclPolicies;
  readonly roles: AclRoles;
  readonly tokens: AclTokens;
  readonly oneTime: OneTimeTokens;
}

export function aclHandlers(deps: AclHandlersDeps): HandlersOf<typeof ACL_API> {
  const explain = new ExplainHandler(deps);
  const policies = new PolicyHandlers(deps);
  const roles = new RoleHandlers(deps);
  const tokens = new TokenHandlers(deps);
  return {
    bootstrap: (request) => bootstrap(deps, request),
    explain: (request) => explain.handle(request),
    listPolicies: (request) => policies.listPolicies(request),
    listOwnPolicies: (request) => policies.listOwnPolicies(request),
    readPolicy: (request) => policies.readPolicy(request),
    upsertPolicy: (request) => policies.upsertPolicy(request),
    deletePolicy: (request) => policies.deletePolicy(request),
    listRoles: (request) => roles.listRoles(request),
    readRole: (request) => roles.readRole(request),
    readRoleByName: (request) => roles.readRoleByName(request),
    createRole: (request) => roles.createRole(request),
    updateRole: (request) => roles.updateRole(request),
    deleteRole: (request) => roles.deleteRole(request),
    listTokens: (request) => tokens.listTokens(request),
    readToken: (request) => tokens.readToken(request),
    readOwnToken: (request) => tokens.readOwnToken(request),
    createOneTimeToken: (request) => tokens.createOneTimeToken(request),
    exchangeOneTimeToken: (request) => tokens.exchangeOneTimeToken(request),
    createToken: tokens.createToken,
    updateToken: tokens.updateToken,
    deleteToken: tokens.deleteToken,
  };
}

async function bootstrap({ bootstrap: service, isUntrusted }: AclHandlersDeps, request: ApiRequest): Promise<Reply> {
  const { index, value } = await service.run(await BOOTSTRAP_BODY.read(request), isUntrusted(request.callerAddress));
  return json(encodeAclToken(value), writeHeaders(index));
}
