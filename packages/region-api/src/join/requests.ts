import type { RenewalRequest } from '@steppe/agent-core/internal';
import { isHost, type AgentRole } from '@steppe/certificates/internal';
import { ALL_NODE_POOL, DEFAULT_NODE_POOL } from '@steppe/domain/internal';
import { apiError, type ApiRequest } from '@steppe/http';
import { decodeJsonObject, RequestBody } from '@steppe/http/internal';
import type { Shape } from '@steppe/http/schema';
import { isSteppeError, nanosecondsToMs, parseGoDuration, Secret } from '@steppe/values';
import { ENROLLMENT_REQUEST, JOIN_TOKEN_REQUEST, RENEWAL_REQUEST } from './schemas.js';

/** Anybody can send these requests. */
const MAX_BODY_BYTES = 32_768;
const MAX_ADDRESSES = 32;
const MAX_TEXT_LENGTH = 256;
const DEFAULT_TTL = { server: '1h', client: '24h' } as const;
const MAX_TTL_MS = 8_760 * 3_600_000;

type Fields = ReadonlyMap<string, unknown>;

export interface EnrollmentRequest {
  readonly token: Secret;
  readonly role: AgentRole;
  readonly name: string;
  /** A certificate request in PEM. */
  readonly request: string;
  readonly hosts: readonly string[];
  /** The node ID of a client that joins again. It is empty for any other machine. */
  readonly nodeId: string;
}

const invalid = (problem: string): Error => apiError('BODY_INVALID', problem);

const fieldsBody = <Value>(shape: Shape, decode: (fields: Fields) => Value): RequestBody<Value> =>
  new RequestBody({ shape, read: async (request) => decode(await readFields(request)) });

export const TOKEN_BODY = fieldsBody(JOIN_TOKEN_REQUEST, decodeTokenRequest);
export const ENROLLMENT_BODY = fieldsBody(ENROLLMENT_REQUEST, decodeEnrollment);
export const RENEWAL_BODY = fieldsBody(RENEWAL_REQUEST, decodeRenewal);

/** Never rejects, because a refusal takes precedence over an error in the body. */
export const asksForServerToken = async (request: ApiRequest): Promise<boolean> =>
  (await readFields(request).catch(() => undefined))?.get('role') === 'server';

/** @throws BODY_EMPTY, BODY_INVALID, BODY_TOO_LARGE */
async function readFields(request: ApiRequest): Promise<Fields> {
  return decodeJsonObject(await request.body({ maxBytes: MAX_BODY_BYTES }));
}

function decodeTokenRequest(fields: Fields): {
  readonly role: AgentRole;
  readonly nodePool: string;
  readonly nodeClass: string;
  readonly datacenter: string;
  readonly description: string;
  readonly ttlMs: number;
} {
  const role = roleOf(fields);
  const description = line(fields, 'Description', '');
  const ttlMs = parseTtl(text(fields, 'TTL', '') || DEFAULT_TTL[role]);
  return {
    role,
    nodePool: poolOf(fields, role),
    nodeClass: fixedName(fields, 'NodeClass', role),
    datacenter: fixedName(fields, 'Datacenter', role),
    description,
    ttlMs,
  };
}

function decodeEnrollment(fields: Fields): EnrollmentRequest {
  const role = roleOf(fields);
  return {
    token: new Secret(text(fields, 'Token')),
    role,
    name: line(fields, 'Name'),
    request: text(fields, 'CSR'),
    hosts: role === 'server' ? hostsOf(fields) : [],
    nodeId: line(fields, 'NodeID', ''),
  };
}

function decodeRenewal(fields: Fields): RenewalRequest {
  return {
    nodeId: line(fields, 'NodeID'),
    secretId: text(fields, 'SecretID'),
    request: text(fields, 'CSR'),
  };
}

/** @param fallback - without it, the field is required */
function text(fields: Fields, name: string, fallback?: string): string {
  const value = fields.get(name.toLowerCase()) ?? '';
  if (typeof value !== 'string') throw invalid(`${name} must be a string`);
  if (value !== '') return value;
  if (fallback === undefined) throw invalid(`${name} is required`);
  return fallback;
}

function line(fields: Fields, name: string, fallback?: string): string {
  const value = text(fields, name, fallback);
  if (value.length <= MAX_TEXT_LENGTH && !/\p{Cc}/u.test(value)) return value;
  throw invalid(`${name} must have at most ${MAX_TEXT_LENGTH} characters, and no control characters`);
}

function roleOf(fields: Fields): AgentRole {
  const role = fields.get('role');
  if (role === 'server' || role === 'client') return role;
  throw invalid('Role must be "server" or "client"');
}

function poolOf(fields: Fields, role: AgentRole): string {
  const pool = text(fields, 'NodePool', role === 'client' ? DEFAULT_NODE_POOL : '');
  if (role === 'server' && pool !== '') throw invalid('NodePool applies only to tokens for clients');
  if (role === 'server' || (/^[\w-]{1,128}$/.test(pool) && pool !== ALL_NODE_POOL)) return pool;
  throw invalid(`NodePool must have up to 128 letters, digits, dashes and underscores, and not be "${ALL_NODE_POOL}"`);
}

function fixedName(fields: Fields, name: string, role: AgentRole): string {
  const value = text(fields, name, '');
  if (role === 'server' && value !== '') throw invalid(`${name} applies only to tokens for clients`);
  if (/^[\w.-]{0,128}$/.test(value)) return value;
  throw invalid(`${name} must have up to 128 letters, digits, dots, dashes and underscores`);
}

function hostsOf(fields: Fields): readonly string[] {
  const hosts: unknown = fields.get('addresses') ?? [];
  if (!Array.isArray(hosts) || hosts.length > MAX_ADDRESSES) {
    throw invalid(`Addresses must be a list of at most ${MAX_ADDRESSES} items`);
  }
  return hosts.map((host: unknown, at) => {
    if (typeof host === 'string' && isHost(host)) return host;
    throw invalid(`Addresses[${at}] must be the IP address or DNS name of a machine, without a port`);
  });
}

function parseTtl(given: string): number {
  try {
    const ms = Math.ceil(nanosecondsToMs(parseGoDuration(given)));
    if (ms > 0 && ms <= MAX_TTL_MS) return ms;
  } catch (error) {
    if (!isSteppeError(error, 'DURATION_INVALID')) throw error;
  }
  throw invalid('TTL must be a positive duration such as "30m", and at most 8760h');
}
