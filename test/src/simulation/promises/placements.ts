// Promises about each new allocation.
import type { Allocation, Node } from '@steppe/domain';
import { EVALUATIONS } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode, STATIC_PORT } from '../job-file.js';
import {
  allocationsOf,
  allocationsOn,
  awaitedBy,
  configurationOf,
  deploymentOf,
  groupIn,
  hasEnded,
  INGRESS,
  isCanary,
  isLive,
  jobIn,
  jobsIn,
  label,
} from '../rows.js';
import { keptGroup } from './ingress.js';
import {
  expectThat,
  hasJustChanged,
  PLAN_AGE_MS,
  slotKey,
  versionKey,
  Violation,
  workKey,
  type View,
} from './ledger.js';
import type { Decision } from './plans.js';
import { hasItsPort, hasStaticPort, portsOf } from './ports.js';
import {
  demandOf,
  hasStickyVolume,
  isAllowedOn,
  isOpenFor,
  isVolumeFor,
  leavesPortOpen,
  nodesWithRoom,
  shortage,
  specOf,
} from './room.js';

export function checkPlacement(view: View, placed: Allocation, before: View['state']): void {
  const { state, ledger } = view;
  // The stop may follow the plan in one group commit.
  if ([before, state].every((each) => jobIn(each, placed.jobId)?.stop !== false))
    throw new Violation('a stopped job does not run', label(placed));
  expectThat(
    placed.jobModifyIndex >= (jobIn(before, placed.jobId)?.createIndex ?? 0),
    'a purged job does not run',
    label(placed),
  );
  const homes = [before, state].flatMap((each) => each.get(NODES, placed.nodeId) ?? []);
  // A command that ends in the same group commit frees its place.
  if (!homes.some((node) => [before, state].some((each) => isOpenFor(each, node, specOf(view, placed).job, placed))))
    throw new Violation(
      'only a ready and eligible node gets work, and under disk pressure only its relief',
      label(placed),
    );
  if ((ledger.finished.get(workKey(placed)) ?? Infinity) <= (ledger.planned.get(placed.evalId)?.state.index ?? 0))
    throw new Violation('finished work does not run again', label(placed));
  if (ledger.unasked.has(placed.evalId) && !hasJustChanged(view, placed.jobId))
    throw new Violation('the fate of a node does not restart a finished sysbatch job', label(placed));
  const isReserved = [before, state].every((each) => each.get(NODES, placed.nodeId)?.reserved.ports);
  expectThat(
    !isReserved || !portsOf(placed).join().endsWith(`:${STATIC_PORT}`),
    'no port is held twice',
    label(placed),
  );
  if (isCanary(placed) && ledger.deployed.has(versionKey(placed)))
    throw new Violation('a version is promoted once', label(placed));
  for (const check of [checkFit, checkName, checkRejection, checkSpread]) check(view, placed);
  checkData({ ...view, state: before }, placed);
  checkSystemJobsFirst(view, placed, before);
}

function checkSystemJobsFirst(view: View, placed: Allocation, before: View['state']): void {
  const { state, ledger, region } = view;
  const { job } = specOf(view, placed);
  if (isOnEveryNode(job) || region.nowMs - (ledger.openedAtMs.get(placed.nodeId) ?? 0) > PLAN_AGE_MS) return;
  const priority = Math.max(job.priority, state.get(EVALUATIONS, placed.evalId)?.priority ?? 0);
  for (const system of jobsIn(state)) {
    if (system.type !== 'system' || system.stop || system.priority < priority || hasJustChanged(view, system.id))
      continue;
    // These keep a system job from a node, however much room it has.
    if (deploymentOf(state, system)?.status === 'failed') continue;
    // It has had its turn, and found no room.
    if (
      before
        .rows(EVALUATIONS)
        .some(
          (each) =>
            each.jobId === system.id &&
            each.nodeId === placed.nodeId &&
            each.status === 'blocked' &&
            each.createTimeMs >= (ledger.openedAtMs.get(placed.nodeId) ?? 0),
        )
    )
      continue;
    const own = allocationsOn(state, placed.nodeId).filter(({ jobId }) => jobId === system.id);
    if (own.some((each) => !hasEnded(each) || each.clientStatus === 'failed' || each.modifyIndex > before.index))
      continue;
    const fitsIn = (when: View['state']): boolean =>
      system.taskGroups.every(
        (group) =>
          group.count !== 0 &&
          !(CSI_LABEL in group.volumes) &&
          nodesWithRoom({ ...view, state: when }, { job: system, group }).some(({ id }) => id === placed.nodeId),
      );
    if (fitsIn(before) && !fitsIn(state))
      throw new Violation('a new node runs its system jobs first', `${label(placed)} has the room of ${system.id}`);
  }
}

/** Checks a new allocation of a plan. */
export function checkDecision(decision: Decision, placed: Allocation): void {
  const spec = specOf(decision, placed);
  const node = decision.state.get(NODES, placed.nodeId) as Node;
  expectThat(
    isOpenFor(decision.state, node, spec.job, placed) && isAllowedOn(node, spec),
    'constraints hold',
    label(placed),
  );
  expectThat(!leavesPortOpen(node, spec.group), 'a private port is enforced', label(placed));
  const { tasks, shared } = placed.allocatedResources ?? {};
  const given = { cpu: 0, memory: 0, disk: shared?.diskMb, cores: coresOf(placed).length };
  for (const { cpu, memory } of Object.values(tasks ?? {})) {
    given.cpu += cpu?.cpuShares ?? 0;
    given.memory += memory?.memoryMb ?? 0;
  }
  const memoryMax = configurationOf(decision.state).memoryOversubscription
    ? spec.group.tasks[0]?.resources?.memoryMaxMb
    : 0;
  const isRight =
    hasItsPort(node, spec.group, placed) &&
    tasks?.['main']?.memory?.memoryMaxMb === memoryMax &&
    coresOf(placed).every((core) => node.resources.reservableCores?.includes(core)) &&
    JSON.stringify(given) === JSON.stringify(demandOf([spec.group]));
  expectThat(
    isRight,
    'an allocation gets what it asks for',
    `${label(placed)} has ${JSON.stringify(placed.allocatedResources)}`,
  );
  const stays = (other: Allocation): boolean =>
    isLive(other) && !decision.stops.has(other.id) && !decision.evicted.has(other.id);
  const lacking = shortage(decision, node, spec, stays);
  expectThat(lacking === undefined, `no ${lacking} is overbooked`, `${label(placed)}, as planned`);
  checkHome(decision, placed);
}

function checkHome(decision: Decision, placed: Allocation): void {
  const { state, added, stops } = decision;
  const spec = specOf(decision, placed);
  const previous = state.get(ALLOCATIONS, placed.previousAllocation);
  if (previous === undefined || !spec.group.ephemeralDisk?.sticky || hasStickyVolume(spec.group)) return;
  const isAlone =
    added.length === 1 ||
    (added.every(({ nodeId }) => nodeId !== previous.nodeId) &&
      spec.group.constraints.length === 0 &&
      !(CSI_LABEL in spec.group.volumes));
  const fits = nodesWithRoom(decision, spec, stops.has(previous.id) ? previous : undefined).some(
    ({ id }) => id === previous.nodeId,
  );
  expectThat(!isAlone || !fits || placed.nodeId === previous.nodeId, 'a sticky disk prefers its node', label(placed));
}

const coresOf = ({ allocatedResources }: Allocation): readonly number[] =>
  allocatedResources?.tasks['main']?.cpu?.cores ?? [];

function checkFit(view: View, placed: Allocation): void {
  const node = view.state.get(NODES, placed.nodeId);
  const counts = (other: Allocation): boolean => other !== placed && isLive(other);
  const others = allocationsOn(view.state, placed.nodeId).filter(counts);
  for (const [kind, numbersOf] of Object.entries({ port: portsOf, core: coresOf })) {
    const taken = new Set(others.flatMap<string | number>(numbersOf));
    expectThat(!numbersOf(placed).some((each) => taken.has(each)), `no ${kind} is held twice`, label(placed));
  }
  if (node === undefined || [INGRESS, ...view.region.nodes.keys()].some((id) => hasJustChanged(view, id))) return;
  const spec = specOf(view, placed);
  const isKept = hasStaticPort(spec.group) && keptGroup(view, node.id, spec.job) !== undefined;
  expectThat(!isKept, 'no job is placed on the port of the ingress', label(placed));
  const lacking = shortage(view, node, spec, counts);
  // A port with `ignore_collision` may be shared in either order.
  if (lacking !== undefined && lacking !== 'port') throw new Violation(`no ${lacking} is overbooked`, label(placed));
}

/** A canary shares its name with the allocation that it is to replace, and so does the replacement of an unknown one. */
function checkName(view: View, placed: Allocation): void {
  // The policy is that of the job when the plan was made, whichever version it places.
  const policy = groupIn(jobIn(view.state, placed.jobId), placed.taskGroup)?.disconnect;
  const mayReplace = (other: Allocation): boolean =>
    policy?.replace !== false ||
    hasJustChanged(view, placed.jobId) ||
    specOf(view, other).group.disconnect?.replace !== false ||
    ![placed.id, ''].includes(other.nextAllocation);
  // A promotion may have overtaken the plan.
  const wasCanary = (other: Allocation): boolean =>
    other.jobModifyIndex > placed.jobModifyIndex && view.region.nowMs - other.modifyTimeMs < PLAN_AGE_MS;
  const twin = allocationsOf(view.state, placed.jobId).find(
    (other) =>
      other !== placed &&
      isLive(other) &&
      slotKey(other) === slotKey(placed) &&
      isCanary(other) === isCanary(placed) &&
      !wasCanary(other) &&
      other.awaitsSuccessor !== true &&
      !(mayReplace(other) && other.allocStates.some(({ value }) => value === 'unknown')),
  );
  if (twin !== undefined) throw new Violation('no name is held twice', `${label(placed)} and ${label(twin)}`);
}

/** A rejected version keeps the allocations that it has, and runs where the group has no other version. */
function checkRejection(view: View, placed: Allocation): void {
  const { state, ledger, region } = view;
  const rejectedAtMs = ledger.rejectedAtMs.get(versionKey(placed)) ?? Infinity;
  const { job, group } = specOf(view, placed);
  if (region.nowMs - rejectedAtMs < PLAN_AGE_MS || group.update?.maxParallel === 0) return;
  const previous = state.get(ALLOCATIONS, placed.previousAllocation) ?? awaitedBy(state, placed);
  if (previous?.jobModifyIndex === placed.jobModifyIndex && !isCanary(placed)) return;
  const begunMs = deploymentOf(state, job)?.createTimeMs ?? job.submitTimeMs;
  const hadSlot = (ledger.stoppedAtMs.get(placed.previousAllocation) ?? Infinity) > begunMs + PLAN_AGE_MS;
  const rivals = [
    ...allocationsOf(state, job.id, group.name).filter(isLive),
    ...(previous && hadSlot && !isOnEveryNode(job) ? [previous] : []),
  ];
  const older = rivals.find(
    (each) => each.jobModifyIndex < placed.jobModifyIndex && each.jobModifyIndex >= job.createIndex,
  );
  if (older !== undefined)
    throw new Violation('a rejected version does not spread', `${label(placed)} after ${label(older)}`);
}

function checkData(view: View, placed: Allocation): void {
  const { volumes, disks } = view.ledger;
  const { name, nodeId } = placed;
  if (hasStickyVolume(specOf(view, placed).group) && !isOnEveryNode({ type: placed.jobType })) {
    if (!isVolumeFor(view, name, nodeId)) throw new Violation('an allocation keeps its sticky volume', label(placed));
    const [owner] = [...volumes].find(([other, home]) => home === nodeId && other.startsWith(`${placed.jobId}.`)) ?? [];
    if (owner !== undefined) volumes.set(owner, volumes.get(name) ?? nodeId);
    volumes.set(name, nodeId);
  }
  if (disks.has(name) && placed.previousAllocation === '' && !isCanary(placed)) {
    throw new Violation('a replacement inherits the sticky disk', label(placed));
  }
  disks.delete(name);
}

/** Spread is only a preference, so this checks the plain case: a whole group that is placed at once. */
function checkSpread(view: View, placed: Allocation): void {
  const { state, region } = view;
  const spec = specOf(view, placed);
  const { spreads, count = 1, name } = spec.group;
  if (spreads.length === 0 || count < 2 || hasStickyVolume(spec.group) || CSI_LABEL in spec.group.volumes) return;
  const hasOtherWishes = spec.job.spreads.length + spec.job.affinities.length + spec.group.affinities.length > 0;
  if (hasOtherWishes || spreads.some(({ targets }) => targets.length > 0)) return;
  const batch = allocationsOf(state, placed.jobId, name).filter(
    (each) =>
      each.createIndex === placed.createIndex && each.previousAllocation === '' && isCanary(each) === isCanary(placed),
  );
  const used = new Set(batch.map(({ nodeId }) => state.get(NODES, nodeId)?.datacenter));
  if (batch.length < count || used.size > 1) return;
  const unused = nodesWithRoom(view, spec).find(
    ({ id, datacenter, modifyIndex }) =>
      !used.has(datacenter) &&
      modifyIndex < placed.jobModifyIndex &&
      allocationsOn(state, id).every(({ modifyTimeMs }) => region.nowMs - modifyTimeMs > PLAN_AGE_MS),
  );
  const isCalm = ![...view.ledger.changedAtMs.keys()].some((id) => id !== placed.jobId && hasJustChanged(view, id));
  if (unused !== undefined && isCalm)
    throw new Violation('a group is spread', `${label(placed)}, and none on ${unused.id}`);
}
