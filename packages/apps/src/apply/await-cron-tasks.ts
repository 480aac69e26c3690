import type { App } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { messagesTo, watchUntil } from '#workstation';
import type { Session } from '../events.js';
import type { FullPlan } from '../plan/plan.js';
import type { Outcome } from './outcome.js';

/** The leader updates the cron jobs shortly after the rollout. */
const FOLLOW_TIMEOUT_MS = 10_000;

/** Waits until the cron tasks have the serving release, and warns about each task that does not get it. */
export async function awaitCronTasks(
  session: Session,
  { app: { name }, action }: FullPlan,
  outcome: Outcome,
): Promise<void> {
  const { client, report, signal } = session;
  const warn = messagesTo(report, 'warning');
  if (outcome.status !== 'deployed') return;
  // A cron job that somebody has edited has no release, and is replaced only when a new release is made.
  const outdatedTasks = ({ CronTasks, Serving, Stopped }: App): App['CronTasks'] =>
    CronTasks.filter(
      ({ Release, Paused, Problem }) =>
        !Stopped &&
        !Paused &&
        (Problem !== '' || (Release !== Serving && (Release !== null || action.type === 'release'))),
    );
  const record = await withDeadline(
    { clock: new SystemClock(), timeoutMs: FOLLOW_TIMEOUT_MS, signals: [signal] },
    (limit) =>
      watchUntil(
        { ...session, signal: limit },
        (options) => client.watch('/v1/steppe/app/{name}', { name }, options),
        (each) => each.Releases[0]?.Outcome !== 'pending' && outdatedTasks(each).every(({ Problem }) => Problem !== ''),
      ),
  ).catch(() => client.get('/v1/steppe/app/{name}', { name }, { signal }));
  for (const { Name, Problem } of outdatedTasks(record))
    warn(`the cron task ${Name} lacks this release: ${Problem || 'the servers have not updated it yet'}`);
}
