import { explain, parseCheck, type AclCheck, type AclResource, type Explanation, type NamedPolicy } from '@steppe/acl';
import { portableRules } from '@steppe/acl/internal';
import type { AclToken } from '@steppe/domain';
import { json, Query, type ApiRequest, type Reply, type Requirement } from '@steppe/http';
import { requirementOf, type MountedRoutes } from '@steppe/http/internal';
import { roleByName } from '@steppe/region/internal';
import type { StateReader, StateStore } from '@steppe/state';
import { ACL_POLICIES, ACL_ROLES, ACL_TOKENS } from '@steppe/state/internal';
import { MANAGE } from '../shared/permissions.js';
import { aclError } from './errors.js';
import { EXPLAIN_BODY } from './requests.js';
import { encodeExplanation } from './schemas.js';

interface ExplainHandlerDeps {
  /** The agent's `enable_debug` setting. */
  readonly enableDebug: boolean;
  readonly state: StateStore;
  readonly mounted: MountedRoutes;
  /** The resources that extensions add. */
  readonly resources: readonly AclResource[];
}

type Fields = ReadonlyMap<string, unknown>;

/** The checks of a request. */
interface RequestedChecks {
  readonly checks: readonly AclCheck[];
  /** Describes the checks that the route's handler makes, which depend on the requested object. */
  readonly later?: string | undefined;
}

/** The permissions to explain. */
interface Subject {
  readonly isManagement: boolean;
  readonly policies: readonly NamedPolicy[];
}

/** Explains why a token, a role or policies pass a check or not, and what would change that. */
export class ExplainHandler {
  readonly #deps: ExplainHandlerDeps;

  constructor(deps: ExplainHandlerDeps) {
    this.#deps = deps;
  }

  async handle(request: ApiRequest): Promise<Reply> {
    const { accessorId, token } = await request.caller();
    const fields = await EXPLAIN_BODY.read(request);
    // Any valid token may read its own permissions.
    await (isOwnToken(accessorId, fields) ? request.permissions() : MANAGE.authorize(request));
    return this.#explain(fields, token);
  }

  #explain(fields: Fields, own: AclToken | undefined): Reply {
    const subject = subjectOf(fields, this.#deps.state.snapshot(), { own, resources: this.#deps.resources });
    const { checks, later } = this.#checksOf(fields);
    const answers = checks.map((check) => ({ check, ...explanationOf(subject, check) }));
    return json(encodeExplanation({ answers, later: subject.isManagement ? undefined : later }));
  }

  /** The checks of the given route, or the given check. */
  #checksOf(fields: Fields): RequestedChecks {
    const check = stringField(fields, 'Check');
    const path = stringField(fields, 'Path');
    if ((check === '') === (path === '')) throw invalid('either Check or Path must be given');
    if (check !== '') {
      const args = fields.get('args') ?? [];
      if (!Array.isArray(args)) throw invalid(`Args must be a list, got ${JSON.stringify(args)}`);
      return { checks: [parseCheck(check, args, this.#deps.resources)] };
    }
    const method = stringField(fields, 'Method').toUpperCase() || 'GET';
    const match = this.#deps.mounted.match(path.replace(/\?.*/s, ''));
    const entry = match?.entry;
    const route = entry?.any ?? entry?.byMethod.get(method);
    if (route === undefined) throw invalid(`there is no operation ${method} ${path}`);
    const target = { query: new Query(path.replace(/^[^?]*\??/s, '')), path: match?.parameters ?? {} };
    const checks = (route.acl?.requires ?? []).flatMap((each) => {
      const requirement = requirementOf(each, target);
      return requirement === undefined ? [] : [this.#checkOf(requirement)];
    });
    return { checks, later: route.acl?.later };
  }

  #checkOf(requirement: Requirement): AclCheck {
    if (typeof requirement !== 'string') return requirement;
    return requirement === 'AgentDebug'
      ? { check: requirement, enableDebug: this.#deps.enableDebug }
      : { check: requirement };
  }
}

/** Whether a caller asks only about its own permissions. Without a subject, a request is about anonymous callers. */
const isOwnToken = (accessorId: string, fields: Fields): boolean =>
  stringField(fields, 'Role') === '' &&
  fields.get('policies') === undefined &&
  (stringField(fields, 'Token').toLowerCase() || 'anonymous') === accessorId.toLowerCase();

function explanationOf(subject: Subject, check: AclCheck): Explanation {
  if (!subject.isManagement) return explain(subject.policies, check);
  return {
    allowed: true,
    reason: 'a management token passes every check',
    decidedBy: [],
    missing: undefined,
    grant: undefined,
    hides: [],
    obstacles: [],
  };
}

function subjectOf(
  fields: Fields,
  reader: StateReader,
  { own, resources }: { readonly own: AclToken | undefined; readonly resources: readonly AclResource[] },
): Subject {
  const [token, role, policies] = [stringField(fields, 'Token'), stringField(fields, 'Role'), fields.get('policies')];
  const given = [token !== '', role !== '', policies !== undefined].filter(Boolean).length;
  if (given > 1) throw invalid('only one of Token, Role and Policies may be given');
  if (token !== '') return tokenSubject(token, reader, own);
  if (role !== '') {
    const known = reader.get(ACL_ROLES, role) ?? roleByName(reader, role);
    if (known === undefined) throw invalid(`role ${role} not found`);
    return { isManagement: false, policies: storedPolicies(known.policies, reader) };
  }
  // Without a subject, the anonymous caller is used.
  if (policies === undefined) return { isManagement: false, policies: storedPolicies(['anonymous'], reader) };
  return { isManagement: false, policies: inlinePolicies(policies, resources) };
}

function tokenSubject(accessorId: string, reader: StateReader, own: AclToken | undefined): Subject {
  // The token of an authenticator's principal is not stored.
  const isOwnPrincipal = accessorId.includes(':') && accessorId === own?.accessorId;
  const token = isOwnPrincipal ? own : reader.get(ACL_TOKENS, accessorId.toLowerCase());
  if (token === undefined) throw invalid(`token with accessor ${accessorId} not found`);
  const ofRoles = token.roles.flatMap(({ id }) => reader.get(ACL_ROLES, id)?.policies ?? []);
  return {
    isManagement: token.type === 'management',
    policies: storedPolicies([...token.policies, ...ofRoles], reader),
  };
}

/** Existing policies with these names; missing ones grant nothing. */
function storedPolicies(names: readonly string[], reader: StateReader): readonly NamedPolicy[] {
  return [...new Set(names)].flatMap((name) => {
    const policy = reader.get(ACL_POLICIES, name);
    return policy === undefined ? [] : [{ name, rules: policy.rules }];
  });
}

/** Inline policies as they would be stored, named by their position. */
function inlinePolicies(value: unknown, resources: readonly AclResource[]): readonly NamedPolicy[] {
  if (!Array.isArray(value) || !value.every((rules) => typeof rules === 'string')) {
    throw invalid('Policies must be a list of strings');
  }
  return value.map((rules, index) => ({ name: `${index}`, rules: portableRules(rules, resources) }));
}

function stringField(fields: Fields, name: string): string {
  const value = fields.get(name.toLowerCase()) ?? '';
  if (typeof value === 'string') return value;
  throw invalid(`${name} must be a string, got ${JSON.stringify(value)}`);
}

const invalid = (reason: string) => aclError('ACL_EXPLAIN_INVALID', reason);
