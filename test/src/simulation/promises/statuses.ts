// The stored status of an allocation follows its own node, and a plan that comes late does not falsify it.
import { isDeepStrictEqual } from 'node:util';
import type { Allocation } from '@steppe/domain';
import type { StateSnapshot } from '@steppe/state';
import { ALLOCATIONS, NODES } from '@steppe/state/internal';
import { isCanary, label } from '../rows.js';
import { SECOND } from '../time.js';
import { expectThat, PLAN_AGE_MS, type View } from './ledger.js';

export function checkStatus({ state, region, ledger }: View, before: StateSnapshot, now: Allocation): void {
  const old = before.get(ALLOCATIONS, now.id) as Allocation;
  const task = region.nodes.get(now.nodeId)?.tasks.get(now.id);
  const nodes = [before, state].map((each) => each.get(NODES, now.nodeId));
  const expectTrue = (isTrue: boolean, what: string): void =>
    expectThat(isTrue, 'the status of an allocation is true', `${label(now)} ${what}`);
  const becomes = (status: string): boolean => now.clientStatus === status && old.clientStatus !== status;
  expectTrue(!['complete', 'failed'].includes(old.clientStatus) || now.clientStatus === old.clientStatus, 'is revived');
  expectTrue(old.desiredStatus === 'run' || now.desiredStatus === old.desiredStatus, 'is wanted again');
  expectTrue(!becomes('failed') || task?.status === 'failed', 'has not failed');
  expectTrue(!becomes('lost') || now.desiredStatus !== 'run' || task?.hasEnded === true, 'is not lost');
  expectTrue(
    !becomes('unknown') || nodes.some((node) => node?.status !== 'ready' && node?.status !== 'initializing'),
    'is on a connected node',
  );
  expectTrue(!becomes('unknown') || now.allocStates.length > old.allocStates.length, 'has no time of its disconnect');
  expectTrue(old.desiredStatus === 'run' || isCanary(old) === isCanary(now), 'is promoted after its stop');
  expectTrue(!old.desiredTransition?.migrate || now.desiredTransition?.migrate === true, 'has lost its mark');
  const isReported = !isDeepStrictEqual(old.taskStates, now.taskStates);
  expectTrue(
    !isReported ||
      nodes.some((node) => node?.status === 'ready' || node?.status === 'initializing') ||
      now.modifyTimeMs - SECOND * (nodes[0]?.statusUpdatedAt ?? Infinity) < PLAN_AGE_MS,
    'is reported by an absent node',
  );
  const [was, is] = [old.deploymentStatus?.healthy, now.deploymentStatus?.healthy];
  if (ledger.step?.do === (is === true ? 'mark-healthy' : 'mark-unhealthy') && was !== false) return;
  if (old.deploymentId === now.deploymentId) expectTrue(was === undefined || is === was, 'has a second verdict');
  else
    expectTrue(
      is === undefined && now.desiredTransition?.reschedule !== true,
      'keeps the verdict of an old deployment',
    );
  const { health } = task?.report ?? {};
  expectTrue(
    was !== undefined || is === undefined || health === undefined || health.deploymentId === now.deploymentId,
    'has the verdict of another deployment',
  );
}
