import type { Evaluation, Node } from '@steppe/domain';
import { isClientTerminal } from '@steppe/domain/internal';
import type { Clock, Logger, Random } from '@steppe/runtime';
import type { Indexed, StateReader, StateStore, StateTransaction } from '@steppe/state';
import {
  ALLOCATIONS,
  FORMER_NODES,
  jobKey,
  JOIN_TOKENS,
  NODE_EVICTIONS,
  NODE_SECRETS,
  NODES,
  type Exposure,
  type JoinToken,
  type NodeEviction,
} from '@steppe/state/internal';
import { regionError } from '../../errors.js';
import { transactWithEvaluations } from '../../scheduling/region-writes.js';
import { purgeCollectedNode, removeNode } from '../admission/former-nodes.js';
import { evaluationFor, evaluationsOfNode, type NodeEvaluationContext } from '../node-evaluations.js';
import { isRevokedKey, SERVER_CERTIFICATE } from './certificate-keys.js';
import { exposuresOf } from './exposures.js';

interface NodeEvictionsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** An eviction, and the status of the machine's certificate. */
export interface EvictionReport extends NodeEviction {
  readonly certificate: 'revoked' | 'shared' | 'server' | 'unknown';
  /** The IDs of the registered nodes that use its certificate. */
  readonly sharedWith: readonly string[];
}

const MAX_EXPOSURE_BYTES = 256 * 1_024;
/** A shorter text is more likely a mistyped name. */
const MIN_PREFIX_LENGTH = 4;

/** Ends the access of machines. One transaction ends all credentials, and stores the list of exposed secrets. */
export class NodeEvictions {
  readonly #deps: NodeEvictionsDeps;

  constructor(deps: NodeEvictionsDeps) {
    this.#deps = deps;
  }

  /**
   * A repeated call revokes a certificate that is no longer shared, and evaluates the jobs that are left on the node.
   * @param given - the ID, a prefix of it or the name of a node, which may be collected, purged or evicted
   * @throws NODE_NOT_FOUND, NODE_AMBIGUOUS, and what a transaction throws
   */
  async evict(given: string): Promise<Indexed<EvictionReport>> {
    const { state, clock, random, logger } = this.#deps;
    let id = '';
    const { index } = await transactWithEvaluations(state, (tx) => {
      id = findNodeId(tx, given);
      const context = { trigger: 'node-update', nowMs: clock.now(), random } as const;
      const node = tx.get(NODES, id);
      const evaluations =
        node === undefined ? remainingEvaluations(tx, id, context) : evaluationsOfNode(tx, node, context);
      // A leader before 0.3.0 may have left both the node and its eviction in the state.
      if (node !== undefined || tx.get(NODE_EVICTIONS, id) === undefined) endAccess(tx, id, context.nowMs);
      revokeUnsharedKeys(tx, id);
      return evaluations;
    });
    const report = reportOf(state.snapshot(), id);
    logger.info('node evicted', { node_id: id, name: report.name, certificate: report.certificate });
    return { index, value: report };
  }
}

/** Evicted nodes rank with registered ones, so that a repeated command never evicts a successor with the same name. */
function findNodeId(reader: StateReader, given: string): string {
  const lower = given.toLowerCase();
  if (reader.get(NODES, lower) ?? reader.get(NODE_EVICTIONS, lower) ?? reader.get(FORMER_NODES, lower)) return lower;
  const matching = (
    rows: readonly Pick<NodeEviction, 'nodeId' | 'name'>[],
    status: string,
  ): (readonly [string, string])[] =>
    rows
      .filter(({ nodeId, name }) => name === given || (given.length >= MIN_PREFIX_LENGTH && nodeId.startsWith(lower)))
      .map(({ nodeId }) => [nodeId, status]);
  const current = [
    ...reader.rows(NODES).flatMap(({ id, name, status }) => matching([{ nodeId: id, name }], status)),
    ...matching(reader.rows(NODE_EVICTIONS), 'evicted'),
  ];
  const found = current.length > 0 ? current : matching(reader.rows(FORMER_NODES), 'removed');
  if (found[0] === undefined) throw regionError('NODE_NOT_FOUND');
  if (found.length > 1)
    throw regionError('NODE_AMBIGUOUS', found.map(([id, status]) => `${id} (${status})`).join(', '));
  return found[0][0];
}

function endAccess(tx: StateTransaction, nodeId: string, nowMs: number): void {
  const exposures = exposuresOf(tx, nodeId);
  const node = tx.get(NODES, nodeId);
  const lastRegistrationMs =
    node === undefined ? (tx.get(FORMER_NODES, nodeId)?.leftAtMs ?? nowMs) : (node.statusUpdatedAt + 1) * 1_000;
  if (node === undefined) purgeCollectedNode(tx, nodeId, nowMs);
  else removeNode(tx, node, { isPurge: true, nowMs });
  const former = tx.get(FORMER_NODES, nodeId);
  if (former === undefined) throw regionError('NODE_NOT_FOUND');
  const { name, nodePool, admission, certificateKeys = [] } = former;
  const tokens = joinTokensOf(tx, former, lastRegistrationMs);
  for (const token of tokens) if (token.revokedAtMs === 0) tx.put(JOIN_TOKENS, { ...token, revokedAtMs: nowMs });
  const kept = withinLimit(exposures);
  tx.put(NODE_EVICTIONS, {
    nodeId,
    name,
    nodePool,
    evictedAtMs: nowMs,
    certificateKeys,
    revokedKeys: [],
    revokedJoinTokenIds: tokens.map(({ id }) => id),
    isAdmissionKnown: admission !== undefined,
    exposures: kept,
    omittedExposures: exposures.length - kept.length,
  });
}

/** Includes expired tokens, because their introductions can outlast them. */
function joinTokensOf(
  reader: StateReader,
  { admission, nodePool }: Pick<Node, 'admission' | 'nodePool'>,
  lastRegistrationMs: number,
): readonly JoinToken[] {
  return admission === undefined
    ? reader
        .rows(JOIN_TOKENS)
        .filter(
          (token) => token.role === 'client' && token.nodePool === nodePool && token.createdAtMs <= lastRegistrationMs,
        )
    : [admission.joinTokenId, ...admission.otherJoinTokenIds].flatMap((id) => reader.get(JOIN_TOKENS, id) ?? []);
}

function withinLimit(exposures: readonly Exposure[]): readonly Exposure[] {
  let bytes = 0;
  return exposures.filter((each) => {
    bytes += Buffer.byteLength(JSON.stringify(each));
    return bytes <= MAX_EXPOSURE_BYTES;
  });
}

function revokeUnsharedKeys(tx: StateTransaction, nodeId: string): void {
  const eviction = requireEviction(tx, nodeId);
  const unshared = validKeys(tx, eviction).filter((key) => nodesWithKey(tx, key).length === 0);
  if (unshared.length > 0) tx.put(NODE_EVICTIONS, { ...eviction, revokedKeys: [...eviction.revokedKeys, ...unshared] });
}

function reportOf(reader: StateReader, nodeId: string): EvictionReport {
  const eviction = requireEviction(reader, nodeId);
  const valid = validKeys(reader, eviction);
  const report = { ...eviction, sharedWith: valid.flatMap((key) => nodesWithKey(reader, key)) };
  if (eviction.certificateKeys.includes(SERVER_CERTIFICATE)) return { ...report, certificate: 'server' };
  if (eviction.certificateKeys.length === 0) return { ...report, certificate: 'unknown' };
  return { ...report, certificate: valid.length > 0 ? 'shared' : 'revoked' };
}

function requireEviction(reader: StateReader, nodeId: string): NodeEviction {
  const eviction = reader.get(NODE_EVICTIONS, nodeId);
  if (eviction === undefined) throw regionError('NODE_NOT_FOUND');
  return eviction;
}

const validKeys = (reader: StateReader, { certificateKeys }: NodeEviction): readonly string[] =>
  certificateKeys.filter((key) => key !== SERVER_CERTIFICATE && !isRevokedKey(reader, key));

const nodesWithKey = (reader: StateReader, key: string): readonly string[] =>
  reader
    .rows(NODE_SECRETS)
    .filter(({ certificateKeys }) => certificateKeys?.at(-1) === key)
    .map(({ nodeId }) => nodeId);

function remainingEvaluations(reader: StateReader, id: string, context: NodeEvaluationContext): readonly Evaluation[] {
  const left = [...reader.find(ALLOCATIONS, 'node', id)].filter((each) => !isClientTerminal(each));
  const jobs = left.map(({ namespace, jobId }) => ({ namespace, id: jobId }));
  return [...new Map(jobs.map((job) => [jobKey(job), job])).values()].map((job) =>
    evaluationFor(reader, { id }, job, context),
  );
}
