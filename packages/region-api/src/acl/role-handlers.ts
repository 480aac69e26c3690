import { encodeAclRole, type AclRole } from '@steppe/domain';
import { apiError, empty, json, type ApiRequest, type Reply, type RouteHandlers } from '@steppe/http';
import { ownRoleIds, roleByName, type AclRoles, type StateReads } from '@steppe/region/internal';
import type { StateReader, WatchTarget } from '@steppe/state';
import { ACL_ROLES } from '@steppe/state/internal';
import { ROW_TEXTS } from '../shared/cached-view.js';
import { hashParameter } from '../shared/hash-parameter.js';
import { jsonList } from '../shared/list-reply.js';
import { rowsWhere, shownAs } from '../shared/listing.js';
import { readHeaders } from '../shared/read-headers.js';
import { readRows } from '../shared/scheduling-reads.js';
import { resolveKnownCaller } from './callers.js';
import { aclError } from './errors.js';
import { ROLE_BODY } from './requests.js';
import type { roleContracts } from './role-contract.js';
import { writeHeaders } from './write-headers.js';

interface RoleHandlersDeps {
  readonly reads: StateReads;
  readonly roles: AclRoles;
}

const LISTED = ROW_TEXTS.cached(encodeAclRole);

export class RoleHandlers implements RouteHandlers<ReturnType<typeof roleContracts>> {
  readonly #deps: RoleHandlersDeps;

  constructor(deps: RoleHandlersDeps) {
    this.#deps = deps;
  }

  async listRoles(request: ApiRequest): Promise<Reply> {
    const prefix = request.common.prefix.toLowerCase();
    await resolveKnownCaller(request);
    const read = await readRows(this.#deps.reads, request, [{ table: ACL_ROLES, prefix }]);
    const caller = await resolveKnownCaller(request);
    const own = caller.acl.isManagement() ? undefined : ownRoleIds(caller);
    const roles = rowsWhere(read.value.range(ACL_ROLES, { prefix }), ({ id }) => own?.has(id) !== false);
    return jsonList(request, read, shownAs(roles, LISTED));
  }

  readRole(request: ApiRequest): Promise<Reply> {
    return this.#read(request, { table: ACL_ROLES, key: idOf(request) }, (reader) =>
      reader.get(ACL_ROLES, idOf(request)),
    );
  }

  readRoleByName(request: ApiRequest): Promise<Reply> {
    const name = request.path['name'] ?? '';
    const target = { table: ACL_ROLES, where: { index: 'name', value: name } };
    return this.#read(request, target, (reader) => roleByName(reader, name));
  }

  async createRole(request: ApiRequest): Promise<Reply> {
    return this.#upsert(await ROLE_BODY.read(request));
  }

  async updateRole(request: ApiRequest): Promise<Reply> {
    const role = await ROLE_BODY.read(request);
    if (role.id !== idOf(request)) throw aclError('ACL_ROLE_ID_MISMATCH');
    return this.#upsert(role, hashParameter(request.query));
  }

  async deleteRole(request: ApiRequest): Promise<Reply> {
    const { index } = await this.#deps.roles.delete(idOf(request));
    return empty(200, writeHeaders(index));
  }

  async #read(
    request: ApiRequest,
    target: WatchTarget,
    find: (reader: StateReader) => AclRole | undefined,
  ): Promise<Reply> {
    await resolveKnownCaller(request);
    const read = await readRows(this.#deps.reads, request, [target]);
    const caller = await resolveKnownCaller(request);
    const role = find(read.value);
    const isOwn = caller.acl.isManagement() || (role !== undefined && ownRoleIds(caller).has(role.id));
    if (!isOwn) throw apiError('PERMISSION_DENIED');
    if (role === undefined) throw aclError('ACL_ROLE_UNKNOWN');
    return json(encodeAclRole(role), readHeaders(read));
  }

  async #upsert(input: AclRole, hash?: string): Promise<Reply> {
    const { index, value } = await this.#deps.roles.upsert(input, hash);
    return json(encodeAclRole(value), writeHeaders(index));
  }
}

const idOf = ({ path }: Pick<ApiRequest, 'path'>): string => path['id'] ?? '';
