import type { Deployment } from '@steppe/domain';
import { DEPLOYMENT_TEXTS, isCanarying } from '@steppe/domain/internal';
import { withResetDeadline } from './progress-deadline.js';

/** The status description of a running deployment, which says whether promotion is manual or automatic. */
export function runningText({ taskGroups }: Pick<Deployment, 'taskGroups'>): string {
  const groups = Object.values(taskGroups);
  if (!groups.some(isCanarying)) return DEPLOYMENT_TEXTS.running;
  const isAutomatic = groups.every(({ desiredCanaries, autoPromote }) => desiredCanaries === 0 || autoPromote);
  return isAutomatic ? DEPLOYMENT_TEXTS.promotesItself : DEPLOYMENT_TEXTS.needsPromotion;
}

/** Pauses or resumes an active deployment. Both reset its progress deadlines. */
export function pausedOrResumed(deployment: Deployment, isPaused: boolean, nowMs: number): Deployment {
  const groups = Object.entries(deployment.taskGroups).map(([name, group]) => [name, withResetDeadline(group, nowMs)]);
  return {
    ...deployment,
    status: isPaused ? 'paused' : 'running',
    statusDescription: isPaused ? DEPLOYMENT_TEXTS.paused : runningText(deployment),
    taskGroups: Object.fromEntries(groups) as Deployment['taskGroups'],
  };
}
