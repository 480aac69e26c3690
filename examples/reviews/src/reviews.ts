import { JobChecker } from '@steppe/domain/di';
import { PoolMember } from '@steppe/gossip/di';
import { namedLogger, provide, token } from '@steppe/runtime/di';
import { WorkPool, WorkPoolOptions } from '@steppe/scheduler/di';
import { ContainerModule } from 'inversify';

type Submission = { team: string; jobFile: string };
type Verdict = { team: string; isValid: boolean; reviewer: string };

/** Reviews a job file in the background. The result lists its errors. */
export const Reviews = WorkPool<Submission, string[]>;

/** The latest verdict of each team, whichever member has reached it. */
export const Verdicts = token<ReadonlyMap<string, Verdict>>('reviews/Verdicts');

export const reviewsModule: ContainerModule = new ContainerModule(({ bind }) => {
  const dependencies = { checkJob: JobChecker, member: PoolMember, logger: namedLogger('work') };
  provide(bind(WorkPoolOptions<Submission, string[]>), dependencies, ({ checkJob, member, logger }) => ({
    size: 2,
    maxPending: 100,
    handle: async ({ team, jobFile }) => {
      const errors = checkJob(jobFile).errors.map(({ line, message }) => `line ${line ?? 1}: ${message}`);
      const verdict: Verdict = { team, isValid: errors.length === 0, reviewer: member.name };
      member.send('reviewed', JSON.stringify(verdict));
      logger.info('job reviewed', { team, errors: errors.length });
      return errors;
    },
  }));

  provide(bind(Verdicts), { member: PoolMember }, ({ member }) => {
    const verdicts = new Map<string, Verdict>();
    member.on('reviewed', (payload) => {
      const verdict = JSON.parse(payload.toString()) as Verdict;
      verdicts.set(verdict.team, verdict);
    });
    // After a missed event, any verdict may be outdated.
    member.onMissedEvents(() => verdicts.clear());
    return verdicts;
  });
});
