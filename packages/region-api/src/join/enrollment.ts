import { BlockList, isIP } from 'node:net';
import {
  issuingCaOf,
  readPem,
  type CertificateIssuer,
  type ClosedPorts,
  type IssuedCertificate,
  type RenewalRequest,
} from '@steppe/agent-core/internal';
import type { CertificateAuthority } from '@steppe/certificates';
import { agentNames, parseJoinToken, regionProof } from '@steppe/certificates/internal';
import type { AgentConfig } from '@steppe/config';
import { encodeTimestamp, OUTER_ADDRESS_TAG, secretDigest } from '@steppe/domain/internal';
import { parseServerMember, type Membership, type ServerMember } from '@steppe/gossip';
import type { ApiRequest } from '@steppe/http';
import {
  admittedPool,
  certificateKey,
  followsPurges,
  isEvicted,
  type IntroductionTokens,
  type JoinTokens,
} from '@steppe/region/internal';
import type { Clock, Logger } from '@steppe/runtime';
import type { StateReader, StateStore } from '@steppe/state';
import { FORMER_NODES, NODE_SECRETS, NODES, type JoinToken } from '@steppe/state/internal';
import { isSteppeError, Secret } from '@steppe/values';
import { joinError } from './errors.js';
import type { EnrollmentRequest } from './requests.js';

interface EnrollmentDeps {
  readonly config: () => AgentConfig;
  readonly issuer: Pick<CertificateIssuer, 'authority' | 'issue' | 'readOwnNames'>;
  readonly tokens: JoinTokens;
  readonly state: Pick<StateStore, 'catchUp' | 'snapshot' | 'isLoaded'>;
  readonly membership: Pick<Membership, 'members' | 'localKeys'>;
  readonly introductions: Pick<IntroductionTokens, 'mint'>;
  readonly ports: Pick<ClosedPorts, 'admit'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** An introduction token lasts as long as its join token, within these bounds. */
const INTRODUCTION_TTL_MS = { min: 30 * 60_000, max: 7 * 86_400_000 };

/** What a server needs to be the equal of the others. */
interface ServerSecrets {
  readonly caKey: Secret;
  readonly gossipKeys: readonly Secret[];
  readonly stateSecret: Secret;
}

interface Enrolled extends IssuedCertificate {
  readonly secrets?: ServerSecrets;
  /** For a node that the region knows. */
  readonly proof?: string;
  /** For a client. */
  readonly introduction?: { readonly token: Secret } & Pick<JoinToken, 'nodePool' | 'nodeClass' | 'datacenter'>;
}

/** Decides who gets a certificate, and with which names. */
export class Enrollment {
  readonly #deps: EnrollmentDeps;

  constructor(deps: EnrollmentDeps) {
    this.#deps = deps;
  }

  /** The alive servers of the region, including this one. */
  servers(): readonly ServerMember[] {
    const { membership, config } = this.#deps;
    const alive = membership.members().filter(({ status }) => status === 'alive');
    return alive.flatMap((each) => parseServerMember(each) ?? []).filter(({ region }) => region === config().region);
  }

  /** Stores nothing, so it can be repeated. @throws the errors of `JOIN_ERRORS`, ISSUER_MISSING */
  async enroll(asked: EnrollmentRequest, from: string, audit?: ApiRequest['noteEnrollment']): Promise<Enrolled> {
    const { tokens, issuer, logger } = this.#deps;
    const { id, secret } = parseJoinToken(asked.token.reveal());
    const state = await this.#readConfirmedState();
    const token = tokens.find(state, id, new Secret(secret));
    if (token === undefined) throw joinError('JOIN_TOKEN_UNKNOWN');
    audit?.({ joinTokenId: id, role: asked.role, name: asked.name });
    const fields = { role: asked.role, name: asked.name, from, join_token_id: id };
    // It is read once, so that a rotation cannot come between the check and the use.
    const authority = await issuer.authority();
    const isOutdated = tokens.predates(token, issuingCaOf(authority));
    const refusal = isOutdated ? joinError('JOIN_TOKEN_OUTDATED', token.role) : this.#refusal(state, token, asked);
    if (refusal !== undefined) {
      logger.warn('refused a joining machine', { ...fields, error: refusal.message });
      throw refusal;
    }
    const enrolled = await (token.role === 'server'
      ? this.#enrollServer(asked, authority)
      : this.#enrollNewNode(asked, token, from, authority));
    logger.info('issued a certificate to a joining machine', fields);
    // The machine is admitted now, because it connects to the closed ports next.
    await this.#deps.ports.admit(from);
    const digest = (state.get(NODE_SECRETS, asked.nodeId) ?? state.get(FORMER_NODES, asked.nodeId))?.digest;
    return digest ? { ...enrolled, proof: regionProof(digest, asked.request, enrolled.ca) } : enrolled;
  }

  /** @throws RENEWAL_REFUSED, STATE_UNCONFIRMED, CERTIFICATE_REQUEST_INVALID, ISSUER_MISSING */
  async renew({ nodeId, secretId, request }: RenewalRequest, from: string): Promise<IssuedCertificate> {
    const state = await this.#readConfirmedState();
    const applicant = { node: { id: nodeId, name: '', nodePool: '' }, digest: secretDigest(new Secret(secretId)) };
    // A node that was off until its certificate expired has usually been garbage-collected too.
    if (admittedPool(state, applicant, this.#deps.clock.now()) === undefined) throw joinError('RENEWAL_REFUSED');
    const issued = await this.#issueClientCertificate(nodeId, request, from, await this.#deps.issuer.authority());
    this.#deps.logger.info('renewed the certificate of a node', { node_id: nodeId, from });
    return issued;
  }

  /** A server that lags behind would accept a revoked token, or a purged node. */
  async #readConfirmedState(): Promise<StateReader> {
    const { state } = this.#deps;
    await state.catchUp().catch((error: unknown) => {
      throw isSteppeError(error, 'STATE_ENGINE_UNAVAILABLE') ? joinError('STATE_UNCONFIRMED') : error;
    });
    if (!state.isLoaded) throw joinError('STATE_UNCONFIRMED');
    return state.snapshot();
  }

  #refusal(state: StateReader, token: JoinToken, { role, name, hosts, nodeId }: EnrollmentRequest): Error | undefined {
    const status = this.#deps.tokens.statusOf(token);
    if (status === 'revoked') return joinError('JOIN_TOKEN_REVOKED', inSeconds(token.revokedAtMs));
    if (status === 'expired') return joinError('JOIN_TOKEN_EXPIRED', inSeconds(token.expiresAtMs), role);
    if (token.role !== role) return joinError('JOIN_TOKEN_WRONG_ROLE', token.role, role);
    const issue = { issuedAtMs: token.createdAtMs, index: token.createIndex };
    if (role === 'client')
      return followsPurges(state, { id: nodeId, name }, issue, this.#deps.clock.now())
        ? nodeNameRefusal(state, name, nodeId)
        : joinError('JOIN_TOKEN_BEFORE_PURGE');
    // Without ACLs, anybody could have restored a snapshot with a token of their own.
    if (this.#deps.config().acl.enabled !== true) return joinError('JOIN_TOKEN_NEEDS_ACLS');
    const namesake = this.servers().find(({ member, region }) => member.name === `${name}.${region}`)?.member;
    return namesake === undefined || includesAddress(hosts, namesake.address)
      ? undefined
      : joinError('SERVER_NAME_TAKEN', name, namesake.address);
  }

  async #enrollServer({ request, hosts }: EnrollmentRequest, authority: CertificateAuthority): Promise<Enrolled> {
    const { issuer, membership, config } = this.#deps;
    const { region, server } = config();
    const { secretFile } = server.state;
    const stateSecret = secretFile === '' ? '' : await readPem('server.state.secret_file', secretFile);
    return {
      ...(await issuer.issue(request, agentNames('server', region, hosts), authority)),
      secrets: {
        caKey: new Secret(authority.key),
        gossipKeys: membership.localKeys(),
        stateSecret: new Secret(stateSecret.trim()),
      },
    };
  }

  async #enrollNewNode(
    { name, nodeId, request }: EnrollmentRequest,
    joinToken: JoinToken,
    from: string,
    authority: CertificateAuthority,
  ): Promise<Enrolled> {
    const issued = await this.#issueClientCertificate(nodeId, request, from, authority);
    const { introductions, clock } = this.#deps;
    const { id: joinTokenId, nodePool, nodeClass = '', datacenter = '', expiresAtMs } = joinToken;
    const ttlMs = Math.min(Math.max(expiresAtMs - clock.now(), INTRODUCTION_TTL_MS.min), INTRODUCTION_TTL_MS.max);
    const token = await introductions.mint({ nodeName: name, nodePool, ttlMs, joinTokenId });
    return { ...issued, introduction: { token, nodePool, nodeClass, datacenter } };
  }

  async #issueClientCertificate(
    nodeId: string,
    request: string,
    from: string,
    authority: CertificateAuthority,
  ): Promise<IssuedCertificate> {
    const { issuer, membership, config } = this.#deps;
    const ofServers = [
      ...membership
        .members()
        .flatMap(({ address, tags }) => [address, tags['rpc_addr'] ?? '', tags[OUTER_ADDRESS_TAG] ?? '']),
      // These include the address of a load balancer, through which the client may have come.
      ...(await issuer.readOwnNames()).addresses,
    ];
    const issued = await issuer.issue(
      request,
      agentNames('client', config().region, clientAddresses(from, ofServers)),
      authority,
    );
    if (isEvicted(this.#deps.state.snapshot(), nodeId, certificateKey(issued.certificate)))
      throw joinError('NODE_EVICTED');
    return issued;
  }
}

/** Guards against a mistake, not an attacker: an agent can rename itself once it is admitted. */
function nodeNameRefusal(state: StateReader, name: string, nodeId: string): Error | undefined {
  if (state.get(NODES, nodeId)?.name === name) return undefined;
  const namesake = state.rows(NODES).find((node) => node.name === name && node.status !== 'down');
  return namesake && joinError('NODE_NAME_TAKEN', name, namesake.id);
}

const inSeconds = (ms: number): string => encodeTimestamp(ms - (ms % 1_000));

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 4 ? 'ipv4' : 'ipv6');

/** Whether a list has an IP address, in any spelling. Items that are not addresses are ignored. */
function includesAddress(list: readonly string[], address: string): boolean {
  const known = new BlockList();
  for (const each of list) if (isIP(each) !== 0) known.addAddress(each, familyOf(each));
  return known.check(address, familyOf(address));
}

/**
 * The addresses for a client's certificate. What a client claims proves nothing, so it gets only the address that it
 * has connected from, and not if callers of the API may expect a server there.
 */
function clientAddresses(remoteAddress: string, ofServers: readonly string[]): readonly string[] {
  const address = sourceAddress(remoteAddress);
  return isIP(address) === 0 || includesAddress(ofServers, address) ? [] : [address];
}

/** Removes the IPv6 prefix with which a listener on `::` reports IPv4 addresses. */
export const sourceAddress = (remoteAddress: string): string => remoteAddress.replace(/^::ffff:(?=\d+\.)/i, '');
