// Promises about a region that has been left alone for hours.
import type { Job } from '@steppe/domain';
import { JobHealthCache, type JobHealth } from '@steppe/region/internal';
import { runSync } from '@steppe/runtime/internal';
import { EVALUATIONS, JOB_VERSIONS } from '@steppe/state';
import { ALLOCATIONS, CSI_ATTACHMENTS, DEPLOYMENTS, NODES, RESTART_SLOTS } from '@steppe/state/internal';
import { LAUNCH_PERIOD_MS } from '../job-file.js';
import {
  allocationsOf,
  allocationsOn,
  deploymentOf,
  groupIn,
  hasEnded,
  isLive,
  isParent,
  isRunning,
  jobIn,
  jobsIn,
  label,
  versionOf,
  waitsForCanaries,
} from '../rows.js';
import type { Server } from '../server.js';
import { HOUR } from '../time.js';
import { checkCollected } from './collection.js';
import { checkConvergence, type Reason } from './convergence.js';
import { checkVersions } from './deployments.js';
import { checkVolumesAtRest, isOutOfOrder, lacksStorage } from './csi-volumes.js';
import { Violation, type View } from './ledger.js';
import { isHalted } from './restarts.js';

/** @returns the reasons for which jobs lack something */
export function checkRest(view: View): readonly (Reason | 'no storage')[] {
  for (const check of [checkEvaluations, checkTasks, checkNodes, checkLaunches, checkVolumesAtRest]) check(view);
  for (const job of jobsIn(view.state)) checkVersions(view, job);
  const jobs = jobsIn(view.state).filter((job) => !job.stop && !isParent(job));
  const isExcused = ({ id }: Job): boolean => allocationsOf(view.state, id).some((each) => lacksStorage(view, each));
  return jobs.flatMap((job) => (isExcused(job) ? 'no storage' : checkConvergence(view, job, healthOf(view, job))));
}

function healthOf({ region }: View, job: Job): JobHealth {
  const cache = (region.leader as Server).get(JobHealthCache);
  runSync(cache.refresh(job));
  return cache.healthOf(job) as JobHealth;
}

function checkEvaluations({ state, region }: View): void {
  for (const { status, waitUntilMs, triggeredBy, jobId, failedTgAllocs } of state.rows(EVALUATIONS)) {
    const isStuck =
      status === 'blocked'
        ? Object.keys(failedTgAllocs).length === 0
        : status === 'pending' && waitUntilMs < region.nowMs;
    if (isStuck) throw new Violation('evaluations come to rest', `${triggeredBy} of ${jobId} is ${status}`);
  }
}

function checkTasks({ state, region }: View): void {
  for (const { allocation, restart } of region.runningTasks) {
    if (region.nodes.get(allocation.nodeId)?.isConnected !== true) continue;
    const [job, stored] = [jobIn(state, allocation.jobId), state.get(ALLOCATIONS, allocation.id)];
    const own = groupIn(versionOf(state, allocation), allocation.taskGroup);
    if (job?.stop !== false || !(groupIn(job, allocation.taskGroup) ?? waitsForCanaries(own, deploymentOf(state, job))))
      throw new Violation('a stopped job does not run', label(allocation));
    if (stored === undefined || !isRunning(stored))
      throw new Violation('the servers know what runs', label(allocation));
    if (restart !== undefined && !isHalted(state, stored))
      throw new Violation('every restart gets its turn', label(allocation));
  }
}

function checkNodes(view: View): void {
  const { state, region } = view;
  for (const { id, isConnected } of region.nodes.values()) {
    const { status = 'gone', drain } = state.get(NODES, id) ?? {};
    const left = allocationsOn(state, id).filter((each) => !hasEnded(each));
    const stale = left.find((each) =>
      isConnected ? !isRunning(each) && !lacksStorage(view, each) : each.clientStatus !== 'unknown' || !isLive(each),
    );
    if (isConnected !== (status === 'ready'))
      throw new Violation('the servers know which nodes are up', `${id} is ${status}`);
    if (stale !== undefined)
      throw new Violation('the servers know what runs', `${label(stale)} is ${stale.clientStatus}`);
    const isHeld =
      left.length > 0 ||
      [...state.find(CSI_ATTACHMENTS, 'node', id)].some(({ volumeId }) => isOutOfOrder(view, volumeId));
    if (isConnected && drain !== undefined && (drain.deadlineMs !== 0 || !isHeld))
      throw new Violation('a drain ends', id);
  }
}

function checkLaunches({ state, region, ledger }: View): void {
  for (const { id, stop, periodic } of jobsIn(state)) {
    if (stop || periodic?.prohibitOverlap !== false) continue;
    if (region.nowMs - (ledger.launchedAtMs.get(id) ?? 0) > LAUNCH_PERIOD_MS)
      throw new Violation('periodic jobs are launched', id);
  }
}

/** Beyond the longest threshold of garbage collection. */
export const RETENTION_MS = 27 * HOUR;

/** Old rows are limited by the size of their job, however much has happened to it. */
export function checkBounds(view: View): void {
  const { state, region } = view;
  checkCollected(view, region.nowMs - RETENTION_MS);
  const isOld = ({ modifyTimeMs }: { readonly modifyTimeMs: number }): boolean =>
    region.nowMs - modifyTimeMs > RETENTION_MS;
  const tables = {
    allocations: state.rows(ALLOCATIONS),
    evaluations: state.rows(EVALUATIONS),
    deployments: state.rows(DEPLOYMENTS),
  };
  for (const [table, rows] of Object.entries(tables)) {
    const owners = rows.flatMap((row) => (isOld(row) ? row.jobId : []));
    for (const id of new Set(owners)) {
      const job = jobIn(state, id);
      const slots = new Set(allocationsOf(state, id).map(({ name, nodeId }) => `${name} ${nodeId}`)).size;
      const limit = job?.stop === false ? 3 * slots + region.nodes.size + 2 : 0;
      const count = owners.filter((each) => each === id).length;
      if (count > limit) throw new Violation('state stays bounded', `${id} has ${count} old ${table}`);
    }
  }
  const orphan = state.rows(JOB_VERSIONS).find(({ id }) => jobIn(state, id) === undefined);
  if (orphan !== undefined) throw new Violation('state stays bounded', `${orphan.id} has left a version`);
  if (state.count(RESTART_SLOTS) > 0) throw new Violation('state stays bounded', 'a restart slot is left');
}
