import {
  newEvaluation,
  type Allocation,
  type Evaluation,
  type EvaluationTrigger,
  type Job,
  type JobKey,
  type Node,
} from '@steppe/domain';
import type { Clock, Random } from '@steppe/runtime';
import { isNodeOf } from '@steppe/scheduler/internal';
import { JOB_VERSIONS, JOBS, type StateReader } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES } from '@steppe/state/internal';
import { readJob } from '../scheduling/job-rows.js';

/** Common properties of the evaluations that a node causes. */
export interface NodeEvaluationContext {
  readonly trigger: Extract<EvaluationTrigger, 'node-update' | 'node-drain'>;
  readonly nowMs: number;
  readonly random: Random;
}

export const nodeUpdateContext = (deps: { readonly clock: Clock; readonly random: Random }): NodeEvaluationContext => ({
  trigger: 'node-update',
  nowMs: deps.clock.now(),
  random: deps.random,
});

/** Used when allocations outlive their job. */
const DEFAULT_PRIORITY = 50;

/** Creates evaluations for every job with allocations on a node, and for every system job that could run there. */
export function evaluationsOfNode(reader: StateReader, node: Node, context: NodeEvaluationContext): Evaluation[] {
  const jobs = new Map<string, JobKey>();
  for (const allocation of reader.find(ALLOCATIONS, 'node', node.id)) {
    if (isOver(allocation, node)) continue;
    const key = { namespace: allocation.namespace, id: allocation.jobId };
    jobs.set(jobKey(key), key);
  }
  return [...withSystemJobs(reader, node, jobs).values()].map((key) => evaluationFor(reader, node, key, context));
}

/**
 * Whether the node's change means nothing to a sysbatch allocation. An evaluation would run its job on every node that
 * has joined since. Lost work runs again when its node returns.
 */
const isOver = ({ jobType, clientStatus, nextAllocation }: Allocation, { status }: Node): boolean =>
  jobType === 'sysbatch' &&
  (clientStatus === 'complete' ||
    clientStatus === 'failed' ||
    (clientStatus === 'lost' && (status !== 'ready' || nextAllocation !== '')));

/** Creates evaluations for the system jobs that could run on a node. */
export function systemEvaluationsOfNode(reader: StateReader, node: Node, context: NodeEvaluationContext): Evaluation[] {
  const jobs = withSystemJobs(reader, node, new Map());
  return [...jobs.values()].map((key) => evaluationFor(reader, node, key, context));
}

function withSystemJobs(reader: StateReader, node: Node, jobs: Map<string, JobKey>): Map<string, JobKey> {
  for (const job of reader.find(JOB_VERSIONS, 'system', 'true')) {
    const key = jobKey(job);
    const row = reader.get(JOBS, key);
    if (row?.version === job.version && row.imported === undefined && isNodeOf(node, job)) jobs.set(key, job);
  }
  return jobs;
}

/** Creates a node-triggered evaluation for one job. */
export function evaluationFor(
  reader: StateReader,
  node: Pick<Node, 'id'>,
  key: JobKey,
  { trigger, nowMs, random }: NodeEvaluationContext,
): Evaluation {
  const job: Job | undefined = readJob(reader, key);
  return newEvaluation(job ?? { ...key, type: 'service', priority: DEFAULT_PRIORITY, jobModifyIndex: 0 }, {
    id: random.uuid(),
    triggeredBy: trigger,
    nodeId: node.id,
    nodeModifyIndex: reader.get(NODES, node.id)?.modifyIndex ?? 0,
    nowMs,
  });
}
