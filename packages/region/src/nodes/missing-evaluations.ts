import type { Evaluation } from '@steppe/domain';
import { isTerminalAllocation } from '@steppe/domain/internal';
import { TimeSlicer } from '@steppe/runtime';
import { EVALUATIONS } from '@steppe/state';
import { ALLOCATIONS, jobKey, NODES } from '@steppe/state/internal';
import { errorMessage } from '@steppe/values';
import { writeEvaluations } from '../scheduling/region-writes.js';
import { evaluationFor, nodeUpdateContext } from './node-evaluations.js';
import type { StatusDeps } from './node-status-writes.js';

/** Creates evaluations that the previous leader may have failed to write after it marked a node down. */
export async function createMissingEvaluations(deps: StatusDeps): Promise<void> {
  const { state, clock, logger } = deps;
  const snapshot = state.snapshot();
  const slicer = new TimeSlicer(clock);
  const missing: Evaluation[] = [];
  const jobsWithEvaluation = new Set<string>();
  for (const { namespace, jobId } of snapshot.find(EVALUATIONS, 'open', 'true')) {
    if (slicer.isOver) await slicer.next();
    jobsWithEvaluation.add(jobKey({ namespace, id: jobId }));
  }
  for (const node of snapshot.find(NODES, 'status', 'down')) {
    if (slicer.isOver) await slicer.next();
    const live = [...snapshot.find(ALLOCATIONS, 'node', node.id)].filter((each) => !isTerminalAllocation(each));
    const jobs = new Map(live.map(({ namespace, jobId }) => [`${namespace}/${jobId}`, { namespace, id: jobId }]));
    for (const job of jobs.values()) {
      if (!jobsWithEvaluation.has(jobKey(job)))
        missing.push(evaluationFor(snapshot, node, job, nodeUpdateContext(deps)));
    }
  }
  try {
    await writeEvaluations(state, missing);
  } catch (error) {
    logger.warn('failed to write evaluations of down nodes', { error: errorMessage(error) });
  }
}
