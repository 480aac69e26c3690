import type { Node } from '@steppe/domain';
import { API_AUDIENCE } from '@steppe/domain/internal';
import { CLOCK_LEEWAY_MS } from '@steppe/region-client/internal';
import type { Clock, Random } from '@steppe/runtime';
import type { StateStore } from '@steppe/state';
import { SIGNING_KEYS } from '@steppe/state/internal';
import { decodeProtectedHeader, errors, jwtVerify, SignJWT, type JWTPayload } from 'jose';
import { requireKey } from '../../workload/active-key.js';
import { privateKeyOf, publicKeyOf } from '../../workload/imported-keys.js';
import { FORMER_NODE_RETENTION_MS } from './former-nodes.js';

export interface NodeJwtsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
}

/** What a valid JWT says about a node. */
export interface NodeClaims {
  /** The name in an introduction token, empty for any; the ID in an identity. */
  readonly node: string;
  readonly nodePool: string;
  /** Unix milliseconds. */
  readonly issuedAtMs: number;
  /** The index of the state when an introduction token was issued. Earlier releases wrote none. */
  readonly index?: number;
  /** The join token that an introduction token was issued for, if any. */
  readonly joinTokenId?: string;
}

/** Why a text proves nothing. `foreign`: signed with a key that the region does not have. */
export type JwtFault = 'malformed' | 'foreign' | 'expired' | 'invalid';

/** The prefix of the subject and the claim that names the node. No other kind of JWT has either. */
const KINDS = {
  introduction: { prefix: 'node-introduction', claim: 'nomad_node_name' },
  identity: { prefix: 'node', claim: 'nomad_node_id' },
} as const;
type Kind = keyof typeof KINDS;

const seconds = (ms: number): number => Math.floor(ms / 1_000);

/** Signs and verifies introduction tokens and node identities. WebCrypto does the arithmetic off the main thread. */
export class NodeJwts {
  readonly #region: string;
  readonly #deps: NodeJwtsDeps;

  constructor({ region }: { readonly region: string }, deps: NodeJwtsDeps) {
    this.#region = region;
    this.#deps = deps;
  }

  /** @throws SIGNING_KEY_MISSING */
  signIntroduction(name: string, nodePool: string, ttlMs: number, joinTokenId?: string): Promise<string> {
    const sub = this.#subject('introduction', name, nodePool);
    const origin = joinTokenId !== undefined && { steppe_join_token_id: joinTokenId };
    const { index } = this.#deps.state;
    return this.#sign({ sub, nomad_node_name: name, nomad_node_pool: nodePool, steppe_index: index, ...origin }, ttlMs);
  }

  /** @throws SIGNING_KEY_MISSING */
  signIdentity({ id, nodePool, datacenter, nodeClass }: Node, ttlMs: number): Promise<string> {
    const claims = {
      sub: this.#subject('identity', id, nodePool),
      nomad_node_id: id,
      nomad_node_pool: nodePool,
      nomad_node_datacenter: datacenter,
      ...(nodeClass !== '' && { nomad_node_class: nodeClass }),
    };
    return this.#sign(claims, ttlMs);
  }

  /** Never rejects. */
  async verify(kind: Kind, jwt: string): Promise<NodeClaims | JwtFault> {
    const payload = await this.#verifyPayload(jwt);
    if (typeof payload === 'string') return payload;
    const {
      [KINDS[kind].claim]: node,
      nomad_node_pool: nodePool,
      steppe_join_token_id: joinTokenId,
      steppe_index: index,
      sub,
      jti = '',
    } = payload;
    if (typeof node !== 'string' || typeof nodePool !== 'string') return 'invalid';
    if (sub !== this.#subject(kind, node, nodePool)) return 'invalid';
    return {
      node,
      nodePool,
      issuedAtMs: timeOf(jti),
      ...(typeof index === 'number' && { index }),
      ...(typeof joinTokenId === 'string' && { joinTokenId }),
    };
  }

  #subject(kind: Kind, node: string, nodePool: string): string {
    return [KINDS[kind].prefix, this.#region, nodePool, node, 'default'].join(':');
  }

  async #sign(claims: JWTPayload, ttlMs: number): Promise<string> {
    const { state, clock, random } = this.#deps;
    const key = requireKey(state.snapshot());
    const nowMs = clock.now();
    const iat = seconds(nowMs);
    const times = { iat, nbf: iat, exp: iat + Math.ceil(ttlMs / 1_000) };
    return new SignJWT({ ...claims, ...times, aud: API_AUDIENCE, jti: withTime(random.uuid(), nowMs) })
      .setProtectedHeader({ alg: key.algorithm, kid: key.id, typ: 'JWT' })
      .sign(await privateKeyOf(key));
  }

  async #verifyPayload(jwt: string): Promise<JWTPayload | JwtFault> {
    const { state, clock } = this.#deps;
    const keyId = keyIdOf(jwt);
    if (keyId === undefined) return 'malformed';
    const key = state.snapshot().get(SIGNING_KEYS, keyId);
    if (key === undefined) return 'foreign';
    try {
      const { payload } = await jwtVerify(jwt, await publicKeyOf(key), {
        algorithms: [key.algorithm],
        audience: API_AUDIENCE,
        requiredClaims: ['exp', 'jti'],
        currentDate: new Date(clock.now()),
        clockTolerance: seconds(CLOCK_LEEWAY_MS),
        maxTokenAge: seconds(FORMER_NODE_RETENTION_MS - CLOCK_LEEWAY_MS),
      });
      return payload;
    } catch (error) {
      return error instanceof errors.JWTExpired ? 'expired' : 'invalid';
    }
  }
}

function keyIdOf(jwt: string): string | undefined {
  try {
    const { kid } = decodeProtectedHeader(jwt);
    return typeof kid === 'string' ? kid : undefined;
  } catch {
    // The parser's message could quote the text, which may be a secret of another kind.
    return undefined;
  }
}

/**
 * Turns a random UUID into one of version 7 (RFC 9562), which begins with the time. `iat` has whole seconds, too coarse
 * to tell whether a token was created just before or just after a purge.
 */
function withTime(uuid: string, nowMs: number): string {
  const time = Math.floor(nowMs).toString(16).padStart(12, '0');
  return `${time.slice(0, 8)}-${time.slice(8)}-7${uuid.slice(15)}`;
}

const timeOf = (uuid: string): number => Number.parseInt(uuid.slice(0, 8) + uuid.slice(9, 13), 16);
