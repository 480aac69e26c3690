// Promises about each new allocation.
import type { Allocation } from '@steppe/domain';
import { hasDiskPressure } from '@steppe/domain/internal';
import { ALLOCATIONS, NODES } from '@steppe/state';
import { CSI_LABEL } from '../csi/volume-uses.js';
import { isOnEveryNode } from '../job-file.js';
import { allocationsOf, allocationsOn, deploymentOf, groupIn, isCanary, isLive, jobIn, label } from '../rows.js';
import { hasJustChanged, PLAN_AGE_MS, slotKey, versionKey, Violation, workKey, type View } from './ledger.js';
import { hasStickyVolume, isAllowedOn, isVolumeFor, nodesWithRoom, shortage, specOf } from './room.js';

export function checkPlacement(view: View, placed: Allocation, before: View['state']): void {
  const { state, ledger } = view;
  // The stop may follow the plan in one group commit.
  if ([before, state].every((each) => jobIn(each, placed.jobId)?.stop !== false))
    throw new Violation('a stopped job does not run', label(placed));
  if ([before, state].map((each) => each.get(NODES, placed.nodeId)).every((node) => node && hasDiskPressure(node)))
    throw new Violation('a node under disk pressure gets no work', label(placed));
  if (ledger.finished.has(workKey(placed))) throw new Violation('finished work does not run again', label(placed));
  if (isCanary(placed) && ledger.deployed.has(versionKey(placed)))
    throw new Violation('a version is promoted once', label(placed));
  for (const check of [checkFit, checkName, checkRejection, checkData, checkSpread]) check(view, placed);
}

const portsOf = ({ allocatedResources }: Allocation): readonly number[] =>
  allocatedResources?.shared?.ports.map(({ value }) => value) ?? [];

function checkFit(view: View, placed: Allocation): void {
  const node = view.state.get(NODES, placed.nodeId);
  const counts = (other: Allocation): boolean => other !== placed && isLive(other);
  const taken = new Set(allocationsOn(view.state, placed.nodeId).filter(counts).flatMap(portsOf));
  if (portsOf(placed).some((port) => taken.has(port))) throw new Violation('no port is held twice', label(placed));
  if (node === undefined || [...view.region.nodes.keys()].some((id) => hasJustChanged(view, id))) return;
  const spec = specOf(view, placed);
  if (!isAllowedOn(node, spec)) throw new Violation('constraints hold', label(placed));
  const lacking = shortage(view, node, spec, counts);
  if (lacking !== undefined) throw new Violation(`no ${lacking} is overbooked`, label(placed));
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
  const twin = allocationsOf(view.state, placed.jobId).find(
    (other) =>
      other !== placed &&
      isLive(other) &&
      slotKey(other) === slotKey(placed) &&
      isCanary(other) === isCanary(placed) &&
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
  const previous = state.get(ALLOCATIONS, placed.previousAllocation);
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
  if (hasStickyVolume(specOf(view, placed).group)) {
    if (!isVolumeFor(view, name, nodeId)) throw new Violation('an allocation keeps its sticky volume', label(placed));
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
