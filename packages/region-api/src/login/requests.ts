import { problemList } from '@steppe/acl/internal';
import { apiError, type ApiRequest } from '@steppe/http';
import { decodeJsonObject, RequestBody } from '@steppe/http/internal';
import type { Shape } from '@steppe/http/schema';
import { Secret } from '@steppe/values';
import { loginError } from './errors.js';
import { AUTH_URL_REQUEST, COMPLETE_AUTH_REQUEST, LOGIN_REQUEST } from './schemas.js';

/** Anybody can send these requests. A JWT with hundreds of groups still fits. */
const MAX_BODY_BYTES = 65_536;
/** Nonce and redirect URI become part of a URL. */
const MAX_PARAMETER_LENGTH = 2_048;

/** What errors call the required fields. */
const LABELS = {
  AuthMethodName: 'auth method name',
  ClientNonce: 'client nonce',
  Code: 'code',
  LoginToken: 'login token',
  RedirectURI: 'redirect URI',
  State: 'state',
} as const;

type Fields = ReadonlyMap<string, unknown>;

export interface BeginRequest {
  readonly authMethod: string;
  readonly nonce: string;
  readonly redirectUri: string;
}

export interface CompleteRequest extends BeginRequest {
  readonly state: string;
  readonly code: Secret;
  /** `undefined` from clients that do not know the parameter `iss`. */
  readonly issuer: string | undefined;
}

const fieldsBody = <Value>(shape: Shape, decode: (fields: Fields) => Value): RequestBody<Value> =>
  new RequestBody({ shape, read: async (request) => decode(await readFields(request)) });

export const LOGIN_BODY = fieldsBody(LOGIN_REQUEST, decodeLogin);
export const BEGIN_BODY = fieldsBody(AUTH_URL_REQUEST, decodeBegin);
export const COMPLETE_BODY = fieldsBody(COMPLETE_AUTH_REQUEST, decodeComplete);

/** @throws BODY_EMPTY, BODY_INVALID, BODY_TOO_LARGE */
export async function readFields(request: ApiRequest): Promise<Fields> {
  const body = await request.body({ maxBytes: MAX_BODY_BYTES });
  try {
    return decodeJsonObject(body);
  } catch (error) {
    // The parser's message may quote a token.
    throw body.length === 0 ? error : apiError('BODY_INVALID', 'the body is not a JSON object');
  }
}

function decodeLogin(fields: Fields): { readonly authMethod: string; readonly jwt: Secret } {
  requireFields(fields, 'login', ['AuthMethodName', 'LoginToken']);
  // Tokens from files often end with a newline.
  return { authMethod: text(fields, 'AuthMethodName'), jwt: new Secret(text(fields, 'LoginToken').trim()) };
}

function decodeBegin(fields: Fields): BeginRequest {
  requireFields(fields, 'OIDC auth-url', ['AuthMethodName', 'ClientNonce', 'RedirectURI']);
  return termsOf(fields);
}

function decodeComplete(fields: Fields): CompleteRequest {
  requireFields(fields, 'OIDC complete-auth', ['AuthMethodName', 'ClientNonce', 'State', 'Code', 'RedirectURI']);
  return {
    ...termsOf(fields),
    state: text(fields, 'State'),
    code: new Secret(text(fields, 'Code')),
    issuer: fields.has('iss') ? text(fields, 'Iss') : undefined,
  };
}

const termsOf = (fields: Fields): BeginRequest => ({
  authMethod: text(fields, 'AuthMethodName'),
  nonce: parameter(fields, 'ClientNonce'),
  redirectUri: parameter(fields, 'RedirectURI'),
});

function requireFields(fields: Fields, kind: string, names: readonly (keyof typeof LABELS)[]): void {
  const problems = names.filter((name) => text(fields, name) === '').map((name) => `missing ${LABELS[name]}`);
  if (problems.length > 0) throw loginError('LOGIN_REQUEST_INVALID', kind, problemList(problems));
}

function text(fields: Fields, name: string): string {
  const value = fields.get(name.toLowerCase()) ?? '';
  if (typeof value !== 'string') throw apiError('BODY_INVALID', `${name} must be a string`);
  return value;
}

function parameter(fields: Fields, name: string): string {
  const value = text(fields, name);
  if (value.length <= MAX_PARAMETER_LENGTH) return value;
  throw apiError('BODY_INVALID', `${name} must have at most ${MAX_PARAMETER_LENGTH} characters`);
}
