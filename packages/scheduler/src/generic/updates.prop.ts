import { expect, test } from '@jest/globals';
import type { Allocation, Job, Node } from '@steppe/domain';
import { isActiveDeployment, isCanarying, isServerTerminal, isTerminalAllocation } from '@steppe/domain/internal';
import fc from 'fast-check';
import { groupOf, jobOf } from '../testing/job-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const NODES = 4;
const TRANSITION = { migrate: false, reschedule: false, forceReschedule: false, noShutdownDelay: false };
const POLICY = { Unlimited: true, Delay: 5_000_000_000, DelayFunction: 'constant' };

const version = fc.record({
  user: fc.constantFrom('a', 'b', 'c'),
  count: fc.integer({ min: 0, max: 5 }),
  maxParallel: fc.integer({ min: 0, max: 3 }),
  canary: fc.integer({ min: 0, max: 6 }),
  /** A change that is made in place. */
  restarts: fc.integer({ min: 0, max: 1 }),
});
type Version = typeof version extends fc.Arbitrary<infer T> ? T : never;
const step = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('submit' as const), version }) },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constantFrom(
        'healthy' as const,
        'unhealthy' as const,
        'fail' as const,
        'drain' as const,
        'end' as const,
      ),
      which: fc.nat(),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constantFrom('down' as const, 'away' as const, 'up' as const), which: fc.nat() }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom('pause' as const, 'resume' as const, 'break' as const, 'promote' as const, 'wait' as const),
    }),
  },
);
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

const jobFor = ({ user, count, maxParallel, canary, restarts }: Version): Job =>
  jobOf({
    TaskGroups: [
      groupOf(
        {
          Count: count,
          Update: { MaxParallel: maxParallel, Canary: canary },
          ReschedulePolicy: POLICY,
          RestartPolicy: { Attempts: restarts, Mode: 'fail' },
          Disconnect: { LostAfter: 60_000_000_000 },
        },
        { User: user, Resources: { CPU: 10, MemoryMB: 10 } },
      ),
    ],
  });

const isUndecided = ({ deploymentStatus }: Allocation): boolean => deploymentStatus?.healthy === undefined;

async function happen(harness: SchedulerHarness, current: Step): Promise<void> {
  const live = harness.live();
  const deployment = harness.deployment();
  const pick = 'which' in current && live.length > 0 ? [live[current.which % live.length] as Allocation] : [];
  const undecided = live.filter(isUndecided);
  switch (current.kind) {
    case 'submit':
      harness.job(jobFor(current.version));
      return;
    case 'healthy':
    case 'unhealthy':
      if (undecided.length > 0) harness.judge(undecided.slice(0, 1), current.kind === 'healthy');
      return;
    case 'fail':
      fail(harness, pick);
      return;
    case 'end':
      harness.end(pick, 'complete');
      return;
    case 'drain':
      harness.report(pick, { desiredTransition: { ...TRANSITION, migrate: true } });
      return;
    case 'down':
    case 'away':
    case 'up':
      changeNode(
        harness,
        `node-${current.which % NODES}`,
        ({ down: 'down', away: 'disconnected', up: 'ready' } as const)[current.kind],
      );
      return;
    case 'wait':
      await harness.clock.advance(10_000);
      return;
    default:
      if (deployment === undefined || !isActiveDeployment(deployment)) return;
      if (current.kind === 'promote') promote(harness);
      else harness.change({ status: ({ pause: 'paused', resume: 'running', break: 'failed' } as const)[current.kind] });
  }
}

/** Changes the status of a node. When it is back, it reports that its allocations still run. */
function changeNode(harness: SchedulerHarness, id: string, status: Node['status']): void {
  harness.node(id, { status });
  const unknown = harness.live().filter((each) => each.nodeId === id && each.clientStatus === 'unknown');
  if (status === 'ready') harness.report(unknown, { clientStatus: 'running' });
}

/** Ends allocations, and lets the deployment note it as the watcher would. */
function fail(harness: SchedulerHarness, allocations: readonly Allocation[]): void {
  for (const each of allocations) {
    harness.end([each], 'failed');
    const failed = harness.region.allocations().filter(({ id }) => id === each.id);
    if (isUndecided(each)) harness.judge(failed, false);
    harness.report(
      harness.region.allocations().filter(({ id }) => id === each.id),
      { desiredTransition: { ...TRANSITION, reschedule: true } },
    );
  }
}

/** Promotes the canaries once enough are healthy. */
function promote(harness: SchedulerHarness): void {
  const group = harness.deployment()?.taskGroups['front'];
  if (group === undefined || !isCanarying(group)) return;
  const healthy = harness
    .live()
    .filter(({ id, deploymentStatus }) => group.placedCanaries.includes(id) && deploymentStatus?.healthy === true);
  if (healthy.length >= group.desiredCanaries) harness.promote();
}

async function evaluate(harness: SchedulerHarness, given: Version | undefined): Promise<void> {
  const before = harness.region.allocations();
  const current = harness.deployment();
  const plans = harness.plans.length;
  await harness.process({ triggeredBy: 'deployment-watcher' });
  if (given === undefined) return;
  for (const plan of harness.plans.slice(plans)) {
    const updates = Object.values(plan.nodeUpdate)
      .flat()
      .filter(({ desiredDescription }) => desiredDescription.includes('updated'));
    const waiting = before.filter(
      (each) => each.deploymentId === current?.id && !isTerminalAllocation(each) && isUndecided(each),
    );
    const isSame = plan.deployment === undefined || plan.deployment.id === current?.id;
    if (given.maxParallel > 0) {
      expect(updates.length).toBeLessThanOrEqual(Math.max(0, given.maxParallel - (isSame ? waiting.length : 0)));
    }
  }
  const wanted = harness.live().filter(({ clientStatus }) => clientStatus !== 'unknown');
  const canaries = wanted.filter(({ deploymentStatus }) => deploymentStatus?.canary === true);
  const isHeld = given.count > 0 && isCanarying(harness.deployment()?.taskGroups['front']);
  const counts = wanted.map(
    ({ jobModifyIndex }) =>
      harness.region.state().jobVersion('default', 'web', jobModifyIndex)?.taskGroups[0]?.count ?? 0,
  );
  expect(wanted.length - canaries.length).toBeLessThanOrEqual(Math.max(given.count, ...(isHeld ? counts : [])));
  expect(canaries.length).toBeLessThanOrEqual(given.maxParallel > 0 ? given.canary : 0);
}

/** Lets all allocations become healthy until nothing changes any more. */
async function settle(harness: SchedulerHarness): Promise<void> {
  for (let i = 0; i < NODES; i += 1) changeNode(harness, `node-${i}`, 'ready');
  if (harness.deployment()?.status === 'paused') harness.change({ status: 'running' });
  // Nothing replaces an unhealthy allocation that still runs, so these fail.
  fail(
    harness,
    harness.live().filter(({ deploymentStatus }) => deploymentStatus?.healthy === false),
  );
  for (let i = 0; i < 40; i += 1) {
    await harness.clock.advance(10_000);
    await harness.process({ triggeredBy: 'deployment-watcher' });
    harness.judge(harness.live().filter(isUndecided));
    promote(harness);
  }
}

test('updates no more than allowed at once, runs no more than wanted, and ends', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 30 }), async (steps) => {
      const harness = new SchedulerHarness({ nodes: NODES });
      let given: Version | undefined;
      for (const current of steps) {
        await happen(harness, current);
        if (current.kind === 'submit') given = current.version;
        await evaluate(harness, given);
      }
      if (given === undefined) return;
      await settle(harness);
      const deployment = harness.deployment();
      const job = harness.region.state().job('default', 'web');
      if (deployment?.status === 'failed' && deployment.jobVersion === job?.version) return;
      if (deployment !== undefined) expect(isActiveDeployment(deployment)).toBe(false);
      const wanted = harness.region.allocations().filter((each) => !isServerTerminal(each));
      expect(harness.live().map(({ jobVersion }) => jobVersion)).toEqual(Array(given.count).fill(job?.version));
      expect(new Set(harness.live().map(({ name }) => name)).size).toBe(given.count);
      expect(wanted.length).toBeGreaterThanOrEqual(given.count);
    }),
    { numRuns: 150 },
  );
});
