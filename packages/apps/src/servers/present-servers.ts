import type { App } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { messagesTo, watchUntil } from '#workstation';
import type { Rollout } from '../apply/outcome.js';
import { planJob, submitting } from '../apply/register-job.js';
import { withCronReleases } from '../earlier/cron-releases.js';
import { encodeSpec } from '../earlier/stored-spec.js';
import type { Session } from '../events.js';
import type { FullPlan } from '../plan/plan.js';
import type { AppServers } from './app-servers.js';

/** The leader needs a moment after the rollout. */
const FOLLOW_TIMEOUT_MS = 10_000;

export const PRESENT_SERVERS: AppServers = {
  knowsSteps: true,
  revertsWithCounts: true,
  guardsVolumes: true,
  keepsStopped: true,
  commandTo: (verb) => `\`steppe app ${verb}\``,
  checkAction: () => undefined,
  async checkDomains(client, app, { spec, job }) {
    if (spec.domains.some((domain) => app.spec?.domains.includes(domain) !== true)) await planJob(client, job);
  },
  readRecord: (client, { name }) => unlessMissing(client.get('/v1/steppe/app/{name}', { name })),
  async updateRecord(client, { name }, changes) {
    await client.put('/v1/steppe/app/{name}', { name }, changes);
  },
  submitRelease(client, { name, job, caller }, { action: { spec, kind, revertOf, build }, content, cronJobs, author }) {
    const release = {
      ...content,
      Kind: kind,
      Author: author,
      Commit: build?.commit ?? '',
      ...(revertOf !== undefined && { RevertOf: revertOf }),
      JobModifyIndex: job?.JobModifyIndex ?? 0,
      CronJobs: cronJobs.map((each) => each.job),
      Spec: encodeSpec(spec),
    };
    return submitting(client.put('/v1/steppe/app/{name}/releases', { name }, release), caller);
  },
  settleCronTasks: awaitCronTasks,
  completeRecord: withCronReleases,
};

async function awaitCronTasks(
  session: Session,
  { app: { name }, action }: FullPlan,
  { outcome }: Rollout,
): Promise<void> {
  const { client, report, signal } = session;
  const warn = messagesTo(report, 'warning');
  if (outcome.status !== 'deployed') return;
  // Only a release replaces a cron job that somebody has edited.
  const behind = ({ CronTasks, Serving, Stopped }: App): App['CronTasks'] =>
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
        (each) => each.Releases[0]?.Outcome !== 'pending' && behind(each).every(({ Problem }) => Problem !== ''),
      ),
  ).catch(() => client.get('/v1/steppe/app/{name}', { name }, { signal }));
  for (const { Name, Problem } of behind(record))
    warn(`the cron task ${Name} lacks this release: ${Problem || 'the servers have not updated it yet'}`);
}
