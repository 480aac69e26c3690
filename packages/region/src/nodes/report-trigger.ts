import type { Allocation, EvaluationTrigger, Job } from '@steppe/domain';
import { isClientTerminal, isServerTerminal, isTerminalAllocation } from '@steppe/domain';
import { isReplaceable } from '@steppe/scheduler';
import { holdsSlot } from '@steppe/scheduler/internal';
import type { StateReader } from '@steppe/state';
import { DEPLOYMENTS } from '@steppe/state';
import { jobOfAllocation, readJob } from '../scheduling/job-rows.js';

/** The trigger of the evaluation that a node's report on an allocation requires; `undefined` if it requires none. */
export function triggerOf(reader: StateReader, before: Allocation, after: Allocation): EvaluationTrigger | undefined {
  const job = readJob(reader, { namespace: after.namespace, id: after.jobId });
  if (job === undefined) return isTerminalAllocation(after) ? undefined : 'job-deregister';
  if (before.clientStatus === 'unknown' && after.clientStatus !== 'unknown') return 'reconnect';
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
  // A node can apply `stop_on_client_after` in an outage that the servers do not notice. Earlier releases do not say so.
  const mayStop = (groupIn(jobOfAllocation(reader, ended))?.disconnect?.stopOnClientAfterMs ?? 0) > 0;
  return ended.clientStatus === 'lost' || (mayStop && job.type === 'service');
}
