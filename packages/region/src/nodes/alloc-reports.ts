import {
  newEvaluation,
  type Allocation,
  type AllocReport,
  type ClientStatus,
  type Evaluation,
  type EvaluationTrigger,
  type Job,
  type NodeCredentials,
} from '@steppe/domain';
import { hasDisconnectStop, isClientTerminal, isServerTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import type { Clock, Logger, Random, Timer } from '@steppe/runtime';
import { isAhead, rateLimitedLogger } from '@steppe/runtime/internal';
import { DESCRIPTIONS, holdsSlot, isReplaceable, withHealth } from '@steppe/scheduler/internal';
import type { StateReader, StateStore, StateTransaction } from '@steppe/state';
import { ALLOCATIONS, DEPLOYMENTS, jobKey, NODES } from '@steppe/state/internal';
import { errorMessage, isSteppeError, SteppeError } from '@steppe/values';
import { isInEpoch, requireEpoch } from '../backups/region-identity.js';
import { jobOfAllocation, readJob } from '../scheduling/job-rows.js';
import { putEvaluations, putReportedAllocations } from '../scheduling/region-writes.js';
import { batchSizeOf, writeInBatches } from '../scheduling/write-in-batches.js';
import { permittedServices } from '../services/permitted-services.js';
import { putServices } from '../services/service-writes.js';
import { requireNodeSecret } from './node-secrets.js';

export interface AllocReportsDeps {
  readonly state: StateStore;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger?: Logger;
}

interface Reported {
  readonly nodeId: string;
  readonly report: AllocReport;
  readonly epoch: string | undefined;
}

/** Reports that arrive within this window are written as one batch, milliseconds. */
const WINDOW_MS = 50;
/** A transaction cannot pause, and this many reports take about 20 ms. */
const MAX_BATCH = 128;
const STATUSES: readonly string[] = ['pending', 'running', 'complete', 'failed', 'unknown'] satisfies ClientStatus[];
const DEFAULT_PRIORITY = 50;
const INTERRUPTED = { clientStatus: 'lost', clientDescription: 'Stopped for stop_on_client_after' };

/** Stores the allocation status that client nodes report, and creates evaluations for the jobs affected. */
export class AllocReports {
  readonly #deps: AllocReportsDeps;
  #waiting: Reported[] = [];
  #timer: Timer | undefined;
  #written: Promise<void> = Promise.resolve();

  constructor(deps: AllocReportsDeps) {
    this.#deps = { ...deps, ...(deps.logger && { logger: rateLimitedLogger(deps.logger, deps.clock) }) };
  }

  /**
   * Resolves when the reports are stored.
   * @param epoch - the epoch of the node's view of the state; a stop ordered before a restore must not affect the
   *   restored state
   * @throws ALLOC_REPORT_INVALID, EPOCH_MISMATCH, NODE_SECRET_MISMATCH, and what a transaction throws
   */
  report(node: NodeCredentials, reports: readonly AllocReport[], epoch?: string): Promise<void> {
    const { state, clock } = this.#deps;
    if (reports.length === 0) throw invalid('must update at least one allocation');
    if (node.id === '') throw invalid('missing node ID');
    const known = state.snapshot().get(NODES, node.id);
    if (known === undefined) throw invalid(`node ${node.id} not found`);
    requireNodeSecret(state.snapshot(), node.id, node.secret);
    requireEpoch(state.snapshot(), epoch);
    if (known.status === 'down' || known.status === 'disconnected') {
      throw invalid(`node ${node.id} is not allowed to update allocs while in status ${known.status}`);
    }
    for (const { id, clientStatus } of reports) {
      if (!STATUSES.includes(clientStatus)) throw invalid(`allocation ${id} has an invalid status: ${clientStatus}`);
    }
    // Only the last report of an allocation counts, so that the work is limited by the number of the node's allocations.
    const snapshot = state.snapshot();
    for (const report of new Map(reports.map((each) => [each.id, each])).values()) {
      if (snapshot.get(ALLOCATIONS, report.id)?.nodeId === node.id)
        this.#waiting.push({ nodeId: node.id, report, epoch });
    }
    if (this.#timer === undefined) {
      this.#written = new Promise((resolve, reject) => {
        this.#timer = clock.setTimer(WINDOW_MS, () => {
          this.#timer = undefined;
          this.#write(this.#waiting.splice(0)).then(resolve, reject);
        });
      });
    }
    return this.#written;
  }

  async #write(reported: readonly Reported[]): Promise<void> {
    const { state, logger } = this.#deps;
    const store = async (part: readonly Reported[]): Promise<number> =>
      (await state.transact((tx) => this.#apply(tx, part), { canSplit: part.length > 1 })).index;
    await writeInBatches(
      reported,
      async (part) => {
        try {
          return await store(part);
        } catch (error) {
          const [only] = part;
          if (part.length > 1 || only === undefined || !isSteppeError(error, 'STATE_TRANSACTION_TOO_LARGE'))
            throw error;
          // One oversized report must not fail the other reports in its batch.
          const { id, clientStatus, clientDescription, health } = only.report;
          logger?.warn('storing only the status of an allocation', { alloc_id: id, error: errorMessage(error) });
          const report = { id, clientStatus, clientDescription, taskStates: {}, ...(health && { health }) };
          return store([{ ...only, report }]);
        }
      },
      Math.min(MAX_BATCH, batchSizeOf(state)),
    );
  }

  #apply(tx: StateTransaction, reported: readonly Reported[]): void {
    const { clock, random } = this.#deps;
    const nowMs = clock.now();
    const evaluations = new Map<string, Evaluation>();
    const nodes = new Set<string>();
    // Written together, so that each job's status is computed once.
    const written = new Map<string, Allocation>();
    for (const { nodeId, report, epoch } of reported) {
      const before = written.get(report.id) ?? tx.get(ALLOCATIONS, report.id);
      // The allocation may have been garbage-collected, and nodes may only report their own.
      if (before === undefined || before.nodeId !== nodeId || !isInEpoch(tx, epoch)) continue;
      const after = reportedAllocation(before, report, nowMs);
      if (!isRepetition(before, after)) written.set(after.id, after);
      countHealth(tx, before, after, nowMs);
      if (report.services !== undefined) {
        putServices(tx, after, permittedServices(after, jobOfAllocation(tx, after), report.services));
      }
      nodes.add(nodeId);
      const triggeredBy = triggerOf(tx, before, after);
      const key = { namespace: after.namespace, id: after.jobId };
      if (triggeredBy === undefined || evaluations.has(jobKey(key))) continue;
      const job = readJob(tx, key) ?? { ...key, type: 'service', priority: DEFAULT_PRIORITY, jobModifyIndex: 0 };
      evaluations.set(jobKey(key), newEvaluation(job, { id: random.uuid(), triggeredBy, nowMs }));
    }
    putReportedAllocations(tx, [...written.values()]);
    for (const id of nodes) {
      const node = tx.get(NODES, id);
      // The index is only needed after missed heartbeats.
      const { lastMissedHeartbeatIndex = 0, lastAllocUpdateIndex = 0 } = node ?? {};
      if (node !== undefined && lastMissedHeartbeatIndex > 0 && lastMissedHeartbeatIndex >= lastAllocUpdateIndex) {
        tx.put(NODES, { ...node, lastAllocUpdateIndex: tx.index });
      }
    }
    putEvaluations(tx, [...evaluations.values()]);
  }
}

/** Copies the fields that a node may set into its allocation. */
function reportedAllocation(before: Allocation, report: AllocReport, nowMs: number): Allocation {
  const { clientStatus, clientDescription, taskStates, networkStatus, health } = report;
  // Reviving an allocation would make the tokens of its tasks valid again.
  const isRevived = ['complete', 'failed'].includes(before.clientStatus) && !isClientTerminal(report);
  return {
    ...before,
    ...(isRevived ? {} : { clientStatus, clientDescription }),
    ...(clientStatus === 'complete' && !isServerTerminal(before) && hasDisconnectStop(report) && INTERRUPTED),
    taskStates,
    ...(networkStatus && { networkStatus }),
    ...newHealth(before, health),
    modifyTimeMs: nowMs,
  };
}

/**
 * Whether a report has no news. Nodes repeat the reports that time out, so writing these again would keep an overloaded
 * leader overloaded.
 */
function isRepetition(before: Allocation, after: Allocation): boolean {
  const { clientStatus, deploymentStatus, modifyTimeMs } = before;
  if (after.clientStatus !== clientStatus || after.deploymentStatus !== deploymentStatus) return false;
  const { codec } = ALLOCATIONS;
  return (
    !isAhead(modifyTimeMs, after.modifyTimeMs) && codec.encode(before) === codec.encode({ ...after, modifyTimeMs })
  );
}

/**
 * The health of an allocation, if its node reports it for the first time. Health is decided once per deployment, and a
 * result for an earlier deployment is ignored.
 */
function newHealth(
  { deploymentStatus, deploymentId }: Allocation,
  health: AllocReport['health'],
): Pick<Allocation, 'deploymentStatus'> | undefined {
  if (health === undefined || deploymentStatus?.healthy !== undefined) return undefined;
  if (health.deploymentId !== undefined && health.deploymentId !== deploymentId) return undefined;
  const canary = deploymentStatus?.canary ?? false;
  // The index is set by the write.
  return { deploymentStatus: { healthy: health.isHealthy, timestampMs: health.atMs, canary, modifyIndex: 0 } };
}

/** Adds a new health result to the counts of the allocation's deployment, even if that has finished. */
function countHealth(tx: StateTransaction, before: Allocation, after: Allocation, nowMs: number): void {
  const deployment = after.deploymentId === '' ? undefined : tx.get(DEPLOYMENTS, after.deploymentId);
  if (deployment === undefined) return;
  const counted = withHealth(deployment, before, after, nowMs);
  if (counted !== deployment) tx.put(DEPLOYMENTS, counted);
}

const invalid = (message: string): SteppeError => new SteppeError({ code: 'ALLOC_REPORT_INVALID' }, message);

/** The trigger of the evaluation that a node's report on an allocation requires; `undefined` if it requires none. */
function triggerOf(reader: StateReader, before: Allocation, after: Allocation): EvaluationTrigger | undefined {
  const job = readJob(reader, { namespace: after.namespace, id: after.jobId });
  if (job === undefined) return isTerminalAllocation(after) ? undefined : 'job-deregister';
  if (before.clientStatus === 'unknown' && after.clientStatus !== 'unknown') return 'reconnect';
  // Its replacement waits for `stop_on_client_after`, or for this report.
  const isLost =
    before.clientStatus === 'lost' || (before.desiredDescription === DESCRIPTIONS.lost && !isClientTerminal(before));
  const isAwaited = isLost && before.followupEvalId !== '' && before.nextAllocation === '';
  if (isAwaited && isClientTerminal(after) && after.clientStatus !== 'lost') return 'alloc-failure';
  if (isClientTerminal(before) || !isClientTerminal(after) || isServerTerminal(after)) return undefined;
  return needsReplacement(reader, job, after) ? 'alloc-failure' : undefined;
}

function needsReplacement(reader: StateReader, job: Job, ended: Allocation): boolean {
  if (job.type === 'system') {
    const failsDeployment =
      holdsSlot(ended, job) && reader.get(DEPLOYMENTS, ended.deploymentId)?.status !== 'successful';
    return ended.clientStatus === 'failed' && !failsDeployment;
  }
  const groupIn = (version: Job | undefined) => version?.taskGroups.find(({ name }) => name === ended.taskGroup);
  if (ended.clientStatus === 'failed')
    return isReplaceable({ ...ended, nextAllocation: '' }, groupIn(job)?.reschedulePolicy);
  // A node can apply `stop_on_client_after` during an outage that the servers do not notice, and an old record of the
  // allocation does not show that.
  const mayStop = (groupIn(jobOfAllocation(reader, ended))?.disconnect?.stopOnClientAfterMs ?? 0) > 0;
  return ended.clientStatus === 'lost' || (mayStop && job.type === 'service');
}
