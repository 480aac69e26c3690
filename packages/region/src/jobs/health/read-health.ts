import type { Job } from '@steppe/domain';
import { isLaunchedOnly, isUnheard, nextLaunch } from '@steppe/domain/internal';
import { isAppPart } from '@steppe/domain/apps/internal';
import { isAhead, type Steps } from '@steppe/runtime/internal';
import { missingNodes } from '@steppe/scheduler/internal';
import type { JobRow, StateReader } from '@steppe/state';
import { CRASHES, jobKey, NODES } from '@steppe/state/internal';
import { IMPORT_DESCRIPTIONS, importState } from '../../import/job-holds.js';
import { childCounts, childrenOf } from '../../launches/job-children.js';
import { pendingLaunchMs } from '../../launches/launch-times.js';
import { allocationsOfJob, deploymentsOfJob, evaluationsOfJob, jobOfRow } from '../../scheduling/job-rows.js';
import { newer } from './group-tally.js';
import { explain, explainQuoting, sanitized, type JobHealth } from './health.js';
import { jobHealth, parentHealth, type Assessment, type ChildHealth } from './job-health.js';
import { withVolumeReason } from './volume-health.js';

interface HealthReading {
  readonly reader: StateReader;
  readonly nowMs: number;
  /** Called if the result depends on the nodes or their volumes. */
  readonly didReadNodes: () => void;
}

/** The IDs of children sort by the second of their launch, and randomly within it. */
const MAX_COMPARED_CHILDREN = 100;
/** Longer than an election. */
const OVERDUE_MS = 30_000;

/** Derives the health of a job from the state. */
export function* readHealth(job: Job, reading: HealthReading): Steps<Assessment> {
  const { reader, nowMs, didReadNodes } = reading;
  const imported = importState(reader, job);
  if (imported !== undefined && !job.stop) {
    const status = imported === 'ended' ? 'complete' : 'stopped';
    return { health: { status, reason: IMPORT_DESCRIPTIONS[imported] }, untilMs: Infinity };
  }
  if (isLaunchedOnly(job)) {
    const dueMs = pendingLaunchMs(reader, job, nowMs) ?? Infinity;
    let untilMs = dueMs + OVERDUE_MS;
    if (nowMs >= untilMs) {
      const reason = `Its launch at ${new Date(dueMs).toJSON()} is overdue; check the leader's log and clock`;
      return { health: { status: 'blocked', ...explain('launch', reason), sinceMs: dueMs }, untilMs: Infinity };
    }
    const last = lastChildren(reader, job, nowMs);
    const refused = refusedLaunch(reader, job, last[0]);
    if (refused !== undefined) return { health: refused, untilMs };
    const children: ChildHealth[] = [];
    for (const child of last) {
      const assessed = yield* readHealth(jobOfRow(reader, child), reading);
      children.push({ id: child.id, health: assessed.health });
      untilMs = Math.min(untilMs, assessed.untilMs);
    }
    const health = parentHealth(job, ...children);
    return { health: (health.status === 'healthy' && skippedLaunch(reader, job, dueMs)) || health, untilMs };
  }
  const [anyUnheard] = reader.find(NODES, 'unheard', 'true');
  const own = yield* jobHealth({
    job,
    allocations: allocationsOfJob(reader, job),
    evaluations: evaluationsOfJob(reader, job),
    deployments: deploymentsOfJob(reader, job),
    missingNodes: () => {
      didReadNodes();
      return missingNodes(reader.range(NODES), job)?.message;
    },
    ...(anyUnheard && { isUnheard: (nodeId: string) => isUnheard(reader.get(NODES, nodeId)) }),
    nowMs,
  });
  const crashes = reader.get(CRASHES, jobKey(job));
  return { ...own, health: { ...withVolumeReason(own.health, job, reading), ...(crashes && { crashes }) } };
}

/** A refusal counts until the job is launched or changed. */
function refusedLaunch(reader: StateReader, job: Job, last: JobRow | undefined): JobHealth | undefined {
  for (const { id, triggeredBy, status, statusDescription, createIndex } of evaluationsOfJob(reader, job)) {
    const isNews = createIndex > Math.max(job.jobModifyIndex, last?.createIndex ?? 0);
    if (isNews && triggeredBy === 'periodic-job' && status === 'failed') {
      const cause = { kind: 'launch', summary: 'Last launch was refused', output: statusDescription } as const;
      return sanitized({
        status: 'blocked',
        ...explainQuoting({ ...cause, reason: `Last ${statusDescription}` }),
        evaluationId: id,
      });
    }
  }
  return undefined;
}

/** A cron task of an app has missed a launch, because an earlier run has not ended. @param dueMs - the next launch */
function skippedLaunch(reader: StateReader, job: Job, dueMs: number): JobHealth | undefined {
  const { periodic } = job;
  if (periodic?.prohibitOverlap !== true || !isAppPart(job)) return undefined;
  const { pending, running } = childCounts(reader, job);
  let active = pending + running;
  for (const child of childrenOf(reader, job)) {
    if (active === 0) break;
    if (child.status === 'dead') continue;
    active -= 1;
    const { submitTimeMs } = jobOfRow(reader, child);
    const sinceMs = nextLaunch(periodic, submitTimeMs) ?? Infinity;
    if (sinceMs >= dueMs) continue;
    const reason = `Its runs are skipped, because the one of ${new Date(submitTimeMs).toJSON()} has not ended; "job stop -namespace=${child.namespace} ${child.id}" ends it`;
    return sanitized({ status: 'degraded', ...explain('launch', reason), childId: child.id, sinceMs });
  }
  return undefined;
}

/** The newest child, and if that is still running, the newest that has ended. */
function lastChildren(reader: StateReader, parent: Job, nowMs: number): readonly JobRow[] {
  let last: JobRow | undefined;
  let ended: JobRow | undefined;
  let compared = 0;
  for (const child of childrenOf(reader, parent)) {
    last = newer(child, last);
    if (child.status === 'dead') ended = newer(child, ended);
    // Those of a clock that was ahead come first, but are not the newest.
    if (!isAhead(jobOfRow(reader, child).submitTimeMs, nowMs)) compared += 1;
    if (compared === MAX_COMPARED_CHILDREN) break;
  }
  return [...new Set([last, ended])].filter((child) => child !== undefined);
}
