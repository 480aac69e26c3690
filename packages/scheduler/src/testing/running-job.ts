import type { Allocation, Job } from '@steppe/domain';
import { groupOf, jobOf } from './job-of.js';
import { SchedulerHarness } from './scheduler-harness.js';

/** The job `web` with one group. Versions with another `user` replace its allocations. */
export const webJob = (group: object, user = ''): Job => jobOf({ TaskGroups: [groupOf(group, { User: user })] });

/** A region of three nodes in which one allocation of {@link webJob} runs and is healthy. */
export async function runningJob(group: object): Promise<{ harness: SchedulerHarness; first: Allocation }> {
  const harness = new SchedulerHarness({ nodes: 3 });
  harness.job(webJob(group));
  await harness.process();
  harness.judge(harness.live());
  await harness.process();
  return { harness, first: harness.live()[0] as Allocation };
}

/** Lets time pass, and processes the follow-up evaluations that become due. */
export async function pass(harness: SchedulerHarness, ms: number): Promise<void> {
  await harness.clock.advance(ms);
  for (const followUp of harness.created) {
    const isDue = followUp.waitUntilMs > 0 && followUp.waitUntilMs <= harness.clock.now();
    if (isDue && harness.region.evaluation(followUp.id)?.status === 'pending') await harness.process(followUp);
  }
}

/** The stored version of an allocation. */
export const current = (harness: SchedulerHarness, { id }: Allocation): Allocation =>
  harness.allocations().find((each) => each.id === id) as Allocation;
