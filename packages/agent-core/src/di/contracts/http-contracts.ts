import { parseCheck } from '@steppe/acl';
import type { AclRule, AnyHttpRoute, ExpressContribution, HttpRouteContribution } from '@steppe/http';
import { contract as is, type Contract, isObject } from '@steppe/values/internal';

/** The contracts of what extends the HTTP API, by the id of the token. */
export function httpContracts(): Readonly<Record<string, Contract>> {
  const errorRow = is.object({
    status: is.valid('an HTTP status', isStatus),
    level: is.optional(is.oneOf('debug', 'warn')),
    text: is.optional(is.depending((text) => (typeof text === 'function' ? is.callable : is.text))),
  });
  return {
    '@steppe/agent/HttpRouteContribution': is.object<HttpRouteContribution>({ routes: is.list(route()) }),
    '@steppe/agent/ExpressContribution': is.object<ExpressContribution>({
      order: is.optional(is.number),
      mount: is.reported(is.callable),
    }),
    '@steppe/agent/ErrorTable': is.record(errorRow),
  };
}

const isStatus = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 100 && Number(value) <= 999;

const rooted = is.valid('a string that begins with "/"', (path) => typeof path === 'string' && path.startsWith('/'));

/** The route table would take any other pattern literally, so that the route is never found. */
const routePath: Contract = (path, at) => {
  const shape = String(rooted(path, at)).split('/').map(segmentKind).join('');
  if (/^l+(?:\*|[:+](?:l+:)?l*)?$/.test(shape)) return path;
  throw is.violation(at, 'has an unsupported pattern; write it like /a/:id, /a/:id+/b, /a/:id/b/:name or /a/*');
};

/** `l` for a literal, `:` for a parameter, `+` for one with slashes, `*` for a subtree, and `?` for anything else. */
function segmentKind(segment: string): string {
  if (segment === '*') return '*';
  if (/^:\w+\+?$/.test(segment)) return segment.endsWith('+') ? '+' : ':';
  return /^[:*]|[{}?]/.test(segment) ? '?' : 'l';
}

function route(): Contract {
  const option = is.optional(is.flag);
  const methods = is.list(is.oneOf('GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'));
  const rule = aclRule();
  const members = is.object<AnyHttpRoute>(
    {
      path: routePath,
      methods: is.depending((value) => (value === 'any' ? is.text : methods)),
      mutates: option,
      cors: option,
      confidential: option,
      revealsSecrets: option,
      webSocket: option,
      summary: is.optional(is.text),
      describes: is.optional(description()),
      body: is.optional(is.object({ shape: is.object({}), isOptional: option, read: is.callable })),
      validatesOwnBody: option,
      role: is.optional(
        is.object({
          needs: is.oneOf('server', 'client'),
          otherwise: is.oneOf('ROLE_MISSING', 'SERVER_ONLY'),
          beforeMethod: option,
        }),
      ),
      ignoresRegion: option,
      commonParameters: option,
      configurableParameter: is.optional(is.text),
      answeredBy: is.optional(answeredBy()),
      acl: is.optional(rule),
      parameters: is.optional(is.method(is.anything)),
      validateFirst: option,
      handle: is.eitherMethod(reply()),
    },
    { exact: true },
  );
  return (value, listed) => {
    const path = isObject(value) ? value['path'] : undefined;
    const at = typeof path === 'string' ? { ...listed, subject: `${listed.subject}: route ${path}`, path: '' } : listed;
    const checked = members(value, at) as object;
    if ('acl' in checked) return checked;
    throw is.violation(at, 'has no member acl; give it a rule, or "acl: undefined" to let everyone call it');
  };
}

function description(): Contract {
  const [option, part] = [is.optional(is.flag), is.optional(is.object({}))];
  return is.object<NonNullable<AnyHttpRoute['describes']>>({
    query: is.optional(is.record(is.object({}))),
    path: part,
    blocks: option,
    isPaged: option,
    body: part,
    bodyIsOptional: option,
    reply: is.depending((value) => (Array.isArray(value) ? is.list(is.object({})) : part)),
    isRefused: option,
    status: is.optional(is.number),
    otherReplies: part,
    methods: is.optional(is.list(is.text)),
  });
}

function answeredBy(): Contract {
  const roles = ['this-agent', 'server', 'region', 'leader', 'only-leader', 'authoritative'];
  return is.variant('kind', {
    ...Object.fromEntries(roles.map((role) => [role, {}])),
    allocation: { id: is.method(is.text) },
    chosen: { choose: is.asyncMethod(is.oneOf('leader', 'authoritative')) },
    agent: {
      name: is.method(is.object({ serverId: is.text, nodeId: is.text, region: is.optional(is.text) })),
      nodeInBody: is.optional(is.asyncMethod(is.text)),
      unnamed: is.oneOf('this-agent', 'server'),
    },
  });
}

function aclRule(): Contract {
  const plain = is.valid('the name of an ACL check without arguments, such as "NodeRead"', isPlainCheck);
  const withArguments = is.object({ check: is.text });
  const check = is.depending((value) => (typeof value === 'string' ? plain : withArguments));
  const ofRequest = is.object({ label: is.text, of: is.method(is.optional(withArguments)) });
  // The pipeline compares the entries of both lists by identity.
  const views = new WeakMap<object, unknown>();
  const requirement: Contract = (value, at) => {
    if (!isObject(value) || !('of' in value)) return check(value, at);
    if (!views.has(value)) views.set(value, ofRequest(value, at));
    return views.get(value);
  };
  const requirements = is.list(requirement);
  return is.object<AclRule>(
    {
      requires: requirements,
      askedWhereAnswered: is.optional(requirements),
      later: is.optional(is.text),
      filteredBy: is.optional(is.text),
      handlerChecks: is.optional(is.list(is.object({ label: is.text, of: is.callable }))),
      strict: is.optional(is.valid('true, because reading the caller is never a check', (flag) => flag === true)),
      precheck: is.optional(is.method(is.optional(check))),
      tokenErrors: is.optional(is.oneOf('denied', 'plain', 'explained')),
    },
    { exact: true },
  );
}

function isPlainCheck(name: unknown): boolean {
  try {
    return name === 'AgentDebug' || parseCheck(String(name), []) !== undefined;
  } catch {
    return false;
  }
}

function reply(): Contract {
  const status = is.number;
  const headers = is.optional(is.record(is.anything));
  const bytes = is.valid('a string or bytes', (body) => typeof body === 'string' || ArrayBuffer.isView(body));
  const kinds = {
    json: { headers, value: is.encodable },
    empty: { status, headers },
    bytes: { status, headers, body: bytes },
    stream: { headers, run: is.asyncMethod() },
    chunks: { status, headers, body: is.asyncIterable(bytes) },
  };
  const known = is.variant('kind', kinds);
  const other = is.valid('a reply, such as json(value) or empty()', () => false);
  return is.depending((value) => (isObject(value) && Object.hasOwn(kinds, String(value['kind'])) ? known : other));
}
