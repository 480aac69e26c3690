import { ApiClient, UnexpectedResponse, type ACLToken } from '@steppe/api';
import { isRefusal } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { AbortScope, withDeadline } from '@steppe/runtime/internal';
import { oneLine } from '@steppe/values/internal';
import { DENIED, type Exchange } from './exchange.js';

const TIMEOUT_MS = 5_000;
const MAX_LINE = 1_000;
const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const SIGNED = /^[\w-]+\.[\w-]+\.[\w-]+$/;
const SET_TOKEN = 'Set -token or NOMAD_TOKEN to the secret ID of a token.';
/** An accessor ID looks like any unknown secret. Agents do not tell them apart, which would confirm IDs to strangers. */
const UNKNOWN = [
  'The token is unknown: it was deleted, has expired, belongs to another cluster, or is an accessor ID.',
  SET_TOKEN,
];

interface Inquiry {
  readonly client: ApiClient;
  readonly options: { readonly signal: AbortSignal };
  readonly denied: Exchange;
}

/**
 * Says why a request was denied. It asks only what the token may ask anyway, with routes that Nomad has too. Empty if the
 * cause cannot be found, as for the 403 of a proxy. Never rejects.
 */
export async function explainDenial(suspect: Exchange): Promise<readonly string[]> {
  const { transport, request } = suspect;
  const token = Object.entries(request.headers).findLast(([name]) => name.toLowerCase() === 'x-nomad-token')?.[1] ?? '';
  const region = new URLSearchParams(request.path.split('?')[1]).get('region') ?? '';
  const client = new ApiClient({ transport, token, region, retries: 0 });
  return withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, async (signal) => {
    const denied = suspect.response?.status === 403 ? suspect : await repeatRequest(suspect, signal);
    if (denied === undefined) return [];
    const lines = await findCause(token, { client, options: { signal }, denied }).catch(() => needs(missingOf(denied)));
    return lines.map((line) => oneLine(line.slice(0, MAX_LINE)));
  });
}

/**
 * A stream or a WebSocket reports a denial as mere text, so its request is sent again for the head of the response.
 * Without the upgrade, it runs no command. @returns `undefined` unless it is denied
 */
async function repeatRequest({ transport, request }: Exchange, signal: AbortSignal): Promise<Exchange | undefined> {
  const end = new AbortScope({ signals: [signal] });
  const response = await transport.send({ ...request, signal: end.signal }).catch(() => undefined);
  end.abort();
  return response?.status === 403 ? { transport, request, response } : undefined;
}

async function findCause(secret: string, inquiry: Inquiry): Promise<readonly string[]> {
  const { client, options, denied } = inquiry;
  const missing = missingOf(denied);
  // An agent names a permission only after it has accepted the token.
  const invalid = secret === '' || missing !== undefined ? undefined : await explainInvalidToken(secret, inquiry);
  if (invalid !== undefined) return invalid;
  const self = await client.get('/v1/acl/token/self', {}, options).catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status !== 404) return error;
    throw error;
  });
  const isRefused = self instanceof UnexpectedResponse;
  if (isRefused ? isRefusal(self, 'ACL_DISABLED') : self.AccessorID === 'acls-disabled') return needs(missing);
  if (secret === '') return [`No ACL token was sent. ${SET_TOKEN}`, ...(await loginAdvice(inquiry)), ...needs(missing)];
  if (isRefused) return missing === undefined && UUID.test(secret) && self.status === 403 ? UNKNOWN : needs(missing);
  if (self.Type === 'management') return needs(missing);
  const [found, policies] = await Promise.all([
    missing ?? explainByPolicies(self, inquiry).catch(() => undefined),
    client.get('/v1/acl/policies', {}, options).catch(() => undefined),
  ]);
  const exists = (policy: string): boolean => policies?.some(({ Name }) => Name === policy) ?? true;
  return [
    ...(found === undefined ? ['The token is valid, but lacks a permission.'] : needs(found)),
    rightsOf(self, exists),
  ];
}

const missingOf = ({ response }: Exchange): string | undefined =>
  response?.header('x-steppe-missing-permission') ?? undefined;

const needs = (missing: string | undefined): readonly string[] =>
  missing === undefined ? [] : [`The request needs ${missing}.`];

/** @returns `undefined` if the token may be valid */
async function explainInvalidToken(secret: string, inquiry: Inquiry): Promise<readonly string[] | undefined> {
  const { client, options } = inquiry;
  // Every valid token may call this route, and it names an expired one.
  const refusal = await client.get('/v1/namespaces', {}, options).catch((error: unknown) => error);
  if (!(refusal instanceof UnexpectedResponse) || !DENIED.test(refusal.body)) return undefined;
  if (refusal.body.includes('expired')) {
    const [advice = 'Get a new one, as with steppe acl token create.'] = await loginAdvice(inquiry);
    return [`The token has expired. ${advice}`];
  }
  if (UUID.test(secret)) return [...UNKNOWN, ...(await loginAdvice(inquiry))];
  return SIGNED.test(secret)
    ? ['The signed token is not valid: its task has ended, or another cluster issued it.']
    : [`The token is malformed: it has ${secret.length} characters, and is not a UUID. ${SET_TOKEN}`];
}

/** Empty if the region has no auth methods. */
async function loginAdvice({ client, options }: Inquiry): Promise<readonly string[]> {
  const methods = await client.get('/v1/acl/auth-methods', {}, options).catch(() => []);
  const method = methods.find(({ Default }) => Default) ?? methods.find(({ Type }) => Type === 'OIDC') ?? methods[0];
  if (method === undefined) return [];
  const flags = `${method.Default ? '' : ` -method=${method.Name}`}${method.Type === 'JWT' ? ' -login-token=@FILE' : ''}`;
  return [`To get a token, run: steppe login${flags} -save`];
}

/** For routes that decide by themselves, and for agents that do not name the permission. */
async function explainByPolicies(token: ACLToken, { client, options, denied }: Inquiry): Promise<string | undefined> {
  const { method: Method, path: Path } = denied.request;
  const body = { Token: token.AccessorID, Method, Path };
  const { Checks, AlsoChecks } = await client.put('/v1/acl/explain', {}, body, options);
  const failed = Checks.find(({ Allowed }) => !Allowed);
  return failed === undefined ? (AlsoChecks ?? undefined) : (failed.Missing ?? failed.Check);
}

function rightsOf({ Name, AccessorID, Policies, Roles }: ACLToken, exists: (policy: string) => boolean): string {
  const list = (kind: string, names: readonly string[]): readonly string[] =>
    names.length === 0 ? [] : [`the ${kind} ${names.join(', ')}`];
  const policies = (Policies ?? []).map((policy) => (exists(policy) ? policy : `${policy} (does not exist)`));
  const roles = (Roles ?? []).map((role) => role.Name);
  const rights = [
    ...list(policies.length === 1 ? 'policy' : 'policies', policies),
    ...list(roles.length === 1 ? 'role' : 'roles', roles),
  ];
  const name = Name === '' ? '' : `${JSON.stringify(Name)} `;
  return `The token ${name}(accessor ${AccessorID}) has ${rights.join(' and ') || 'no policies'}. See steppe acl explain.`;
}
