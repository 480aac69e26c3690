// At rest, each job has what it asks for, or its health names a true reason why not.
import type { Allocation, Deployment, Job } from '@steppe/domain';
import type { JobHealth } from '@steppe/region/internal';
import { NODES } from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { behaviorOf, isBatch, isOnEveryNode } from '../job-file.js';
import {
  allocationsOf,
  awaitsPromotion,
  deploymentOf,
  groupIn,
  isCanary,
  isHealthy,
  isLive,
  isOutgoing,
  isRunning,
  label,
  waitsForCanaries,
} from '../rows.js';
import { groupKey, versionKey, Violation, workKey, type View } from './ledger.js';
import {
  hasStickyVolume,
  isAllowedOn,
  isEquipped,
  isInDatacenters,
  isInPool,
  isOpen,
  isOutOfReach,
  isVolumeFor,
  meetsConstraints,
  nodesWithRoom,
  specOf,
  type Spec,
} from './room.js';

/** Why a group may lack something, and how the health of its job says so. */
const REASONS = {
  'no room': /(cannot|could not) be placed|No (client )?node|has no (client )?node|waits for its data/,
  'late node': /could not be placed|No node has run it/,
  'failed task': /Task "main"|has failed|(?:keep|kept) failing|not healthy|nhealthy/,
  'disconnected node': /disconnected|node (that )?is down/,
  'interrupted work': /drain|lost|node is down|interrupted/,
  'failed deployment': /failed to deploy/,
  'paused deployment': /is paused/,
  'awaits promotion': /wait for promotion/,
  'awaits manual health': /^Deploying/,
};

export type Reason = keyof typeof REASONS;

interface Group extends Spec {
  readonly view: View;
  readonly allocations: readonly Allocation[];
  /** Why the deployment does not go on. */
  readonly hold: Reason | undefined;
}

/** @returns the reasons for which the job lacks something */
export function checkConvergence(view: View, job: Job, health: JobHealth): readonly Reason[] {
  const deployment = deploymentOf(view.state, job);
  const groups = job.taskGroups.map((group): Group => {
    const hold = holdOf(view, { job, group }, deployment);
    return { view, job, group, hold, allocations: allocationsOf(view.state, job.id, group.name) };
  });
  const reasons = groups.flatMap((group) => [
    ...(isOnEveryNode(job) ? nodeGaps(group) : countGaps(group)),
    ...versionGaps(group),
    ...canaryGaps(group, deployment),
  ]);
  checkHealth(groups, reasons, health);
  return reasons;
}

function holdOf({ state, ledger }: View, { job, group }: Spec, deployment: Deployment | undefined): Reason | undefined {
  if (group.update?.maxParallel === 0) return undefined;
  if (ledger.rejectedAtMs.has(versionKey(job)) || deployment?.status === 'failed') return 'failed deployment';
  if (deployment?.status === 'paused') return 'paused deployment';
  if (waitsForCanaries(group, deployment)) return 'awaits promotion';
  const isUnjudged = (each: Allocation): boolean =>
    each.deploymentId === deployment?.id && isRunning(each) && each.deploymentStatus?.healthy === undefined;
  const isManual = group.update?.healthCheck === 'manual' && deployment?.status === 'running';
  if (isManual && allocationsOf(state, job.id, group.name).some(isUnjudged)) return 'awaits manual health';
  const { desiredCanaries = 0, promoted } = deployment?.taskGroups[group.name] ?? {};
  return deployment?.status === 'running' && desiredCanaries > 0 && !promoted ? 'awaits promotion' : undefined;
}

const isCurrent = (allocation: Allocation, job: Job): boolean => allocation.jobModifyIndex === job.jobModifyIndex;

const isDone = ({ view, job }: Group, allocation: Allocation): boolean =>
  isRunning(allocation) ||
  (isBatch(job) &&
    isCurrent(allocation, job) &&
    (view.ledger.finished.has(workKey(allocation)) ||
      (allocation.clientStatus === 'complete' && allocation.desiredStatus === 'run')));

/** Why an allocation that does not run may go without a replacement. */
function excuseOf({ view, job, group, hold }: Group, allocation: Allocation): Reason | undefined {
  const { clientStatus, desiredStatus, desiredDescription, deploymentId, deploymentStatus } = allocation;
  if (job.type === 'batch' && isCurrent(allocation, job) && desiredDescription.includes('tainted'))
    return 'interrupted work';
  if (desiredStatus !== 'run') return undefined;
  if (clientStatus === 'unknown') return 'disconnected node';
  if (clientStatus !== 'failed') return undefined;
  const isLimited = job.type !== 'system' && group.reschedulePolicy?.unlimited !== true;
  const isRejected = hold !== undefined && deploymentId !== '' && deploymentStatus?.healthy !== true;
  return isLimited || isRejected || behaviorOf(specOf(view, allocation).group) === 'crashes'
    ? 'failed task'
    : undefined;
}

/** The versions that a new allocation may have. */
function candidates({ view, job, group, hold }: Group): readonly Spec[] {
  if (hold === undefined) return [{ job, group }];
  return [...view.ledger.versions.values()].flatMap((version) => {
    const old = version.id === job.id ? groupIn(version, group.name) : undefined;
    return old === undefined ? [] : { job: version, group: old };
  });
}

/** Whether every allocation that may be the missing one would find a node. */
function hasRoom(subject: Group): boolean {
  const { view, job, group, allocations } = subject;
  const indexed = Array.from({ length: group.count ?? 1 }, (_, index) => `${groupKey(job, group)}[${index}]`);
  const names = [...indexed, ...allocations.map(({ name }) => name)].filter(
    (name) => !allocations.some((each) => each.name === name && isDone(subject, each)),
  );
  return candidates(subject).every((spec) => {
    const fits = (name: string): boolean =>
      nodesWithRoom(view, { ...spec, name }).some(({ id }) => !hasStickyVolume(group) || isVolumeFor(view, name, id));
    return spec.group.volumes[CSI_LABEL]?.perAlloc || hasStickyVolume(group) ? names.every(fits) : fits('');
  });
}

function countGaps(subject: Group): readonly Reason[] {
  const { view, job, group, hold } = subject;
  const { count = 1 } = group;
  const allocations = subject.allocations.filter((each) => !isCanary(each) && !isOutgoing(view.state, each));
  const running = allocations.filter(isRunning);
  const names = new Set(allocations.filter((each) => isDone(subject, each)).map(({ name }) => name));
  const done = Math.max(names.size, running.length);
  const detail = `${groupKey(job, group)} has ${done} of ${count}`;
  const oldCounts = awaitsPromotion(view.state, job, group.name)
    ? running.map((each) => specOf(view, each).group.count ?? 1)
    : [];
  if (running.length > Math.max(count, ...oldCounts)) throw new Violation('a group has no surplus', detail);
  // A promoted canary shares its name until the old allocation can be updated.
  const updated = running.filter((each) => isCurrent(each, job)).map(({ name }) => name);
  if (hold === undefined && new Set(updated).size < updated.length)
    throw new Violation('no name is held twice', detail);
  const stray =
    hasStickyVolume(group) && running.find(({ name }) => Number(name.slice(name.indexOf('[') + 1, -1)) >= count);
  if (stray) throw new Violation('a sticky group keeps its lowest indexes', label(stray));
  if (done >= count) return [];
  const excuses = allocations.flatMap((each) => excuseOf(subject, each) ?? []);
  const owed = hold === undefined ? count : (view.ledger.established.get(groupKey(job, group)) ?? 0);
  if (!hasRoom(subject)) return [...excuses, 'no room'];
  if (done + excuses.length < owed) throw new Violation('a group reaches its count', detail);
  return hold === undefined ? excuses : [...excuses, hold];
}

function nodeGaps(subject: Group): readonly Reason[] {
  const { view, job, group, allocations, hold } = subject;
  return view.state.rows(NODES).flatMap((node): Reason | readonly Reason[] => {
    const own = allocations.filter(({ nodeId }) => nodeId === node.id);
    const detail = `${groupKey(job, group)} on ${node.id}`;
    if (own.filter(isRunning).length > (group.count ?? 1)) throw new Violation('a group has no surplus', detail);
    if (!isOpen(node) || group.count === 0 || own.some((each) => isDone(subject, each))) return [];
    if (!candidates(subject).every((spec) => isAllowedOn(node, spec) && !isOutOfReach(view, node, spec))) return [];
    // A sysbatch job does not wait for nodes.
    if (job.type === 'sysbatch' && node.modifyIndex > job.jobModifyIndex) return [];
    const excuses = own.flatMap((each) => excuseOf(subject, each) ?? []);
    if (!candidates(subject).every((spec) => nodesWithRoom(view, spec).includes(node))) return [...excuses, 'no room'];
    if (excuses.length === 0 && hold !== 'failed deployment')
      throw new Violation('a system job runs on every node', detail);
    return excuses;
  });
}

function versionGaps(subject: Group): readonly Reason[] {
  const { view, job, group, hold } = subject;
  return subject.allocations.flatMap((old): Reason | readonly Reason[] => {
    const node = view.state.get(NODES, old.nodeId);
    if (!isRunning(old) || isCurrent(old, job) || isOutgoing(view.state, old) || node === undefined) return [];
    // An ineligible node takes no new version of a system job.
    if (isOnEveryNode(job) && !isOpen(node) && isAllowedOn(node, subject)) return [];
    if (hold !== undefined) return hold;
    // If no node has what the new version needs, the job is more likely wrong than the nodes.
    const isUnsupported = !view.state
      .rows(NODES)
      .some((each) => isOpen(each) && isInPool(each, job) && isInDatacenters(each, job) && isEquipped(each, subject));
    if (isUnsupported && meetsConstraints(node, subject)) return 'no room';
    // An update places the missing allocations first.
    if (!isOnEveryNode(job) && countGaps(subject).includes('no room')) return 'no room';
    if (isOnEveryNode(job) && !isAllowedOn(node, subject))
      throw new Violation('a system job leaves excluded nodes', label(old));
    const nodes = nodesWithRoom(view, { job, group, name: old.name }, old);
    if (isOnEveryNode(job) || hasStickyVolume(group) ? !nodes.includes(node) : nodes.length === 0) return 'no room';
    throw new Violation('an update reaches every allocation', label(old));
  });
}

function canaryGaps(subject: Group, deployment: Deployment | undefined): readonly Reason[] {
  const { view, job, group, hold } = subject;
  const canaries = subject.allocations.filter(isCanary);
  const stray = job.type === 'service' && canaries.find(isRunning);
  if (stray && !hold?.startsWith('awaits') && hold !== 'paused deployment')
    throw new Violation('canaries end with their deployment', label(stray));
  if (hold !== 'awaits promotion') return [];
  const healthy = canaries.filter((each) => isHealthy(each) && isCurrent(each, job)).length;
  const detail = `${groupKey(job, group)} has ${healthy} healthy canaries`;
  if (healthy >= (deployment?.taskGroups[group.name]?.desiredCanaries ?? 0)) {
    if (group.update?.autoPromote === true) throw new Violation('healthy canaries are promoted automatically', detail);
    return [hold];
  }
  const excuses = canaries.flatMap((each) => excuseOf(subject, each) ?? []);
  if (nodesWithRoom(view, subject).length === 0) return [...excuses, 'no room'];
  if (excuses.length === 0) throw new Violation('a group reaches its canaries', detail);
  return excuses;
}

/** Problems that the health may name even if they cost the group no allocation. */
function otherProblems(subject: Group): readonly Reason[] {
  const { view, job, allocations, hold } = subject;
  const isFull = (spec: Spec): boolean =>
    nodesWithRoom(view, spec).length < Math.max(1, isOnEveryNode(job) ? view.state.count(NODES) : 0);
  const problems: readonly (Reason | false | undefined)[] = [
    hold !== 'awaits promotion' && hold,
    (hold !== undefined || isOnEveryNode(job)) &&
      (candidates(subject).some(isFull) || hasStickyVolume(subject.group)) &&
      'no room',
    allocations.some((each) => each.clientStatus === 'failed' || each.deploymentStatus?.healthy === false) &&
      'failed task',
    allocations.some((each) => isLive(each) && each.clientStatus === 'unknown') && 'disconnected node',
    job.type === 'sysbatch' &&
      view.state.rows(NODES).some((node) => node.modifyIndex >= job.jobModifyIndex) &&
      'late node',
    job.type === 'sysbatch' && allocations.some((each) => !isDone(subject, each)) && 'interrupted work',
  ];
  return problems.flatMap((each) => each || []);
}

function checkHealth(groups: readonly Group[], reasons: readonly Reason[], { status, reason }: JobHealth): void {
  const detail = `${groups[0]?.job.id} is ${status} (${reason}); true: ${[...new Set(reasons)].join(', ') || 'nothing'}`;
  if (status === 'healthy' || status === 'complete' || status === 'stopped' || reason.includes('was reverted')) {
    if (reasons.length > 0) throw new Violation('health does not hide what a job lacks', detail);
  } else if (![...reasons, ...groups.flatMap(otherProblems)].some((each) => REASONS[each].test(reason))) {
    throw new Violation('health names a true reason', detail);
  }
}
