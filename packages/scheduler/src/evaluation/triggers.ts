import type { Evaluation, EvaluationTrigger } from '@steppe/domain';
import type { Planner } from '../worker/planner.js';

const SYSTEM: readonly EvaluationTrigger[] = [
  'job-register',
  'node-update',
  'failed-follow-up',
  'job-deregister',
  'rolling-update',
  'preemption',
  'deployment-watcher',
  'node-drain',
  'alloc-stop',
  'queued-allocs',
  'job-scaling',
  'reconnect',
  // Differs from Nomad, where system jobs have no disconnect windows, and are not retried.
  'max-disconnect-timeout',
  'alloc-failure',
  'alloc-reschedule',
  'max-plan-attempts',
];

const GENERIC: readonly EvaluationTrigger[] = [...SYSTEM, 'periodic-job'];
const ACCEPTED: Readonly<Record<string, readonly string[]>> = {
  service: GENERIC,
  batch: GENERIC,
  system: SYSTEM,
  sysbatch: GENERIC,
};

/** Fails an evaluation whose trigger its scheduler cannot process. @returns whether it was failed */
export async function isRefused(schedulerType: string, evaluation: Evaluation, planner: Planner): Promise<boolean> {
  const { triggeredBy } = evaluation;
  if (ACCEPTED[schedulerType]?.includes(triggeredBy) === true) return false;
  const statusDescription = `scheduler cannot handle '${triggeredBy}' evaluation reason`;
  await planner.updateEval({ ...evaluation, status: 'failed', statusDescription });
  return true;
}
