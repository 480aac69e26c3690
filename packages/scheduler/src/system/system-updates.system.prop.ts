import { expect, test } from '@jest/globals';
import type { Job } from '@steppe/domain';
import { isActiveDeployment, isCanarying } from '@steppe/domain/internal';
import fc from 'fast-check';
import { groupOf, jobOf } from '../testing/job-of.js';
import { nodeOf } from '../testing/node-of.js';
import { SchedulerHarness } from '../testing/scheduler-harness.js';

const NODES = 6;
const version = fc.record({
  user: fc.constantFrom('a', 'b'),
  maxParallel: fc.integer({ min: 0, max: 3 }),
  canary: fc.constantFrom(0, 20, 100),
  cpu: fc.constantFrom(100, 3_000),
});
type Version = typeof version extends fc.Arbitrary<infer T> ? T : never;
const step = fc.oneof(
  fc.record({ kind: fc.constant('submit' as const), version }),
  fc.record({
    kind: fc.constant('node' as const),
    which: fc.nat({ max: NODES - 1 }),
    changes: fc.constantFrom(
      { status: 'ready' } as const,
      { status: 'down' } as const,
      { schedulingEligibility: 'ineligible' } as const,
      { schedulingEligibility: 'eligible' } as const,
    ),
  }),
  fc.record({ kind: fc.constantFrom('healthy' as const, 'promote' as const, 'pause' as const, 'resume' as const) }),
);

const jobFor = ({ user, maxParallel, canary, cpu }: Version): Job =>
  jobOf({
    Type: 'system',
    TaskGroups: [
      groupOf(
        { Update: { MaxParallel: maxParallel, Canary: canary } },
        { User: user, Resources: { CPU: cpu, MemoryMB: 10 } },
      ),
    ],
  });

const undecided = (harness: SchedulerHarness) =>
  harness.live().filter(({ deploymentStatus }) => deploymentStatus?.healthy === undefined);
const evaluate = (harness: SchedulerHarness) => harness.process({ type: 'system', triggeredBy: 'deployment-watcher' });

function promote(harness: SchedulerHarness): void {
  const group = harness.deployment()?.taskGroups['front'];
  if (group === undefined || !isCanarying(group)) return;
  const healthy = harness
    .live()
    .filter(({ id, deploymentStatus }) => group.placedCanaries.includes(id) && deploymentStatus?.healthy === true);
  if (healthy.length >= group.desiredCanaries) harness.promote();
}

test('updates no more nodes than allowed at once, and gets to all nodes that have room', async () => {
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 25 }), async (steps) => {
      const harness = new SchedulerHarness({ nodes: 3 });
      // It never has room for the larger versions.
      harness.node('small', { resources: { ...nodeOf('small').resources, cpuShares: 1_000 } });
      let given: Version | undefined;
      for (const current of steps) {
        const status = harness.deployment()?.status;
        if (current.kind === 'submit') {
          given = current.version;
          harness.job(jobFor(given));
        } else if (current.kind === 'node') harness.node(`node-${current.which}`, current.changes);
        else if (current.kind === 'healthy') harness.judge(undecided(harness).slice(0, 1));
        else if (current.kind === 'promote') promote(harness);
        else if (current.kind === 'pause' && status === 'running') harness.change({ status: 'paused' });
        else if (current.kind === 'resume' && status === 'paused') harness.change({ status: 'running' });
        const plans = harness.plans.length;
        await evaluate(harness);
        for (const { nodeUpdate } of harness.plans.slice(plans)) {
          const updates = Object.values(nodeUpdate)
            .flat()
            .filter(({ desiredDescription }) => desiredDescription.includes('updated'));
          if (given !== undefined && given.maxParallel > 0) {
            expect(updates.length).toBeLessThanOrEqual(given.maxParallel);
          }
        }
      }
      if (given === undefined) return;
      for (let i = 0; i < NODES; i += 1) {
        harness.node(`node-${i}`, { status: 'ready', schedulingEligibility: 'eligible' });
      }
      if (harness.deployment()?.status === 'paused') harness.change({ status: 'running' });
      for (let i = 0; i < 20; i += 1) {
        await evaluate(harness);
        harness.judge(undecided(harness));
        promote(harness);
      }
      const deployment = harness.deployment();
      if (deployment !== undefined) expect(isActiveDeployment(deployment)).toBe(false);
      const job = harness.region.state().job('default', 'web');
      const current = harness.live().filter(({ jobVersion }) => jobVersion === job?.version);
      const places = current.map(({ nodeId }) => nodeId).filter((id) => id !== 'small');
      expect(places.toSorted()).toEqual(Array.from({ length: NODES }, (_, i) => `node-${i}`));
    }),
    { numRuns: 150 },
  );
});
