import type { HeartbeatReply, Node, NodeRegistration } from '@steppe/domain';
import { secretDigest, type HeldIdentity, type MachineClaim, type NodeIntroduction } from '@steppe/domain/internal';
import type { Clock, Logger, Metrics } from '@steppe/runtime';
import { rateLimitedLogger } from '@steppe/runtime/internal';
import type { Leadership, StateReader, StateStore } from '@steppe/state';
import { errorMessage, type Secret } from '@steppe/values';
import { regionError } from '../../errors.js';
import { ADMISSION_METRICS } from '../../metrics.js';
import { activeKey } from '../../workload/active-key.js';
import { recordCertificateKey, SERVER_CERTIFICATE } from '../eviction/certificate-keys.js';
import type { NodeRegistry } from '../node-registry.js';
import {
  admittedPool,
  idRefusal,
  nextAdmission,
  violationOf,
  type Applicant,
  type Violation,
} from './admission-rules.js';
import type { NodeIdentities } from './node-identities.js';
import type { NodeJwts } from './node-jwts.js';

export interface NodeAdmissionOptions {
  /** `server.client_introduction.enforcement`. */
  readonly enforcement: 'none' | 'warn' | 'strict';
}

export interface NodeAdmissionDeps {
  readonly nodes: Pick<NodeRegistry, 'register'>;
  readonly jwts: NodeJwts;
  readonly identities: NodeIdentities;
  readonly state: StateStore;
  readonly leadership: Pick<Leadership, 'isLeader'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** What comes with a registration. Agents of earlier releases send none of it. */
export interface AdmissionRequest {
  readonly introduction?: NodeIntroduction;
  readonly heldIdentity?: HeldIdentity;
  readonly claim?: MachineClaim;
  /** Whether the node is part of a server's agent. The caller must have authenticated that. */
  readonly isOfServer?: boolean;
  /** From the server that the node is connected to; see `certificateKey`. */
  readonly certificateKey?: string;
}

const MESSAGES: Readonly<Record<Violation['kind'], string>> = {
  missing: 'node registration without introduction token',
  outdated: 'node registration with outdated introduction token',
  invalid: 'node registration with invalid introduction token',
  mismatch: 'node registration introduction claims mismatch',
};

/** Decides which nodes may register, and gives them their identities. Runs on the leader. */
export class NodeAdmission {
  readonly #enforcement: NodeAdmissionOptions['enforcement'];
  readonly #deps: NodeAdmissionDeps;

  constructor({ enforcement }: NodeAdmissionOptions, deps: NodeAdmissionDeps) {
    this.#enforcement = enforcement;
    this.#deps = { ...deps, logger: rateLimitedLogger(deps.logger, deps.clock) };
  }

  /** @throws NODE_INTRODUCTION_REFUSED, and what `NodeRegistry.register` throws */
  async register(node: NodeRegistration, secret: Secret, request: AdmissionRequest): Promise<HeartbeatReply> {
    const { nodes, state, leadership, clock } = this.#deps;
    // The state of a follower may lack the node, or the key of its token.
    if (!leadership.isLeader) throw regionError('NO_LEADER');
    const { introduction = {}, heldIdentity, isOfServer = false } = request;
    const isExempt = isOfServer || this.#enforcement === 'none';
    const applicant = await this.#verify({ node, digest: secretDigest(secret), isOfServer }, introduction);
    this.#checkId(state.snapshot(), applicant);
    if (!isExempt) this.#enforce(state.snapshot(), applicant, { warns: true });
    const admit = (tx: StateReader): Pick<Node, 'identitySigningKeyId' | 'introducedAs' | 'admission'> => {
      // A purge may have been written meanwhile.
      this.#checkId(tx, applicant);
      if (!isExempt) this.#enforce(tx, applicant, { warns: false });
      const key = heldIdentity && activeKey(tx);
      const isNamed = typeof applicant.token === 'object' && applicant.token.node === node.name;
      const admission = nextAdmission(tx, applicant, clock.now());
      return {
        ...(key && { identitySigningKeyId: key.id }),
        ...(isNamed && { introducedAs: node.name }),
        ...(admission && { admission }),
      };
    };
    const reply = await nodes.register(node, secret, { admit, claim: request.claim });
    await this.noteCertificate(node.id, isOfServer ? SERVER_CERTIFICATE : request.certificateKey);
    return heldIdentity === undefined ? reply : this.withIdentity(reply, node.id, undefined);
  }

  /** Records the certificate of an authenticated node for its eviction. Never rejects: the next heartbeat tries again. */
  async noteCertificate(nodeId: string, key = ''): Promise<void> {
    if (key === '') return;
    await recordCertificateKey(this.#deps.state, nodeId, key).catch((error: unknown) => {
      this.#deps.logger.warn('failed to record the certificate of a node', {
        node_id: nodeId,
        error: errorMessage(error),
      });
    });
  }

  /** Adds a new identity to the reply to an authenticated node, unless the one that it holds is still fresh. */
  async withIdentity(reply: HeartbeatReply, nodeId: string, held: HeldIdentity | undefined): Promise<HeartbeatReply> {
    const identity = await this.#deps.identities.renew(nodeId, held);
    return identity === undefined ? reply : { ...reply, identity };
  }

  async #verify(applicant: Applicant, { token, identity }: NodeIntroduction): Promise<Applicant> {
    const { state, jwts, clock } = this.#deps;
    const isAdmitted = admittedPool(state.snapshot(), applicant, clock.now()) === applicant.node.nodePool;
    return {
      ...applicant,
      token: token === undefined ? undefined : await jwts.verify('introduction', token),
      identity: identity === undefined || isAdmitted ? undefined : await jwts.verify('identity', identity),
    };
  }

  #checkId(reader: StateReader, applicant: Applicant): void {
    const reason = idRefusal(reader, applicant, this.#deps.clock.now());
    if (reason === undefined) return;
    const { id, name } = applicant.node;
    this.#deps.logger.error('node registration with the ID of a former node', { node_id: id, node_name: name, reason });
    throw regionError('NODE_INTRODUCTION_REFUSED', reason);
  }

  /** @param options - `warns`: whether to report a violation that is tolerated */
  #enforce(reader: StateReader, applicant: Applicant, { warns }: { readonly warns: boolean }): void {
    const { clock, logger, metrics } = this.#deps;
    const isStrict = this.#enforcement === 'strict';
    // Only `strict` ties a node to its pool.
    if (!isStrict && admittedPool(reader, applicant, clock.now()) !== undefined) return;
    const violation = violationOf(reader, applicant, clock.now());
    if (violation === undefined) return;
    const { kind, cause } = violation;
    const isRefused = isStrict || kind === 'invalid' || kind === 'mismatch';
    if (!isRefused && !warns) return;
    const { node, token } = applicant;
    metrics.incrCounter(ADMISSION_METRICS.violations);
    logger[isRefused ? 'error' : 'warn'](MESSAGES[kind], {
      enforcement_level: this.#enforcement,
      node_id: node.id,
      node_pool: node.nodePool,
      node_name: node.name,
      ...(typeof token === 'object' && { claim_node_pool: token.nodePool, claim_node_name: token.node }),
      reason: cause,
    });
    if (isRefused) throw regionError('NODE_INTRODUCTION_REFUSED', cause);
  }
}
