import type { ApiClient, Job } from '@steppe/api';
import { readAppReport, type ShownStatus } from '@steppe/apps/internal';
import { describeTraffic } from '@steppe/domain/apps/internal';
import { oneLine } from '@steppe/values/internal';
import { formatKeyValues, formatTable } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatAge, formatTime } from '../format/time.js';
import { buildJobFailureSections } from '../job/job-failures.js';
import { defineCommand } from '../shared/command.js';
import { warnTo } from './event-printer.js';
import { COMMON_FLAGS, openApp } from './find-app.js';

export const appStatus = defineCommand({
  flags: { ...COMMON_FLAGS, json: { kind: 'bool', usage: 'print JSON' } },
  takes: '',
  help: 'Shows the health of an app with the causes of its problems, and its release, addresses, recent requests, processes, pre-deploy step, cron tasks, volumes and recent crashes.',
  run: async ({ flags, io }) => {
    const { client, app } = await openApp(flags, io);
    const { job } = app;
    const { status, warnings } = await readAppReport(client, app);
    const sections =
      flags.json === true
        ? [JSON.stringify(status, null, 4)]
        : job === undefined
          ? [factsOf(status, []), ...tablesOf(status)]
          : await describeDeployed(client, status, job);
    io.writeOut(`${sections.filter((text) => text !== '').join('\n\n')}\n`);
    // A terminal shows stdout and stderr together, so warnings that the problems already contain are left out.
    const shown = new Set(io.isTerminal ? status.Problems.map(({ Message }) => Message.slice(1)) : []);
    warnings.filter((text) => !shown.has(text.slice(1))).forEach(warnTo(io));
    return 0;
  },
});

/** Adds the rollout and the failures of the service, as `job status` shows them. */
async function describeDeployed(client: ApiClient, status: ShownStatus, job: Job): Promise<readonly string[]> {
  const [allocs, evals, deployment] = await Promise.all([
    client.get('/v1/job/{id}/allocations', { id: job.ID }),
    client.get('/v1/job/{id}/evaluations', { id: job.ID }),
    client.get('/v1/job/{id}/deployment', { id: job.ID }),
  ]);
  const rollout = deployment?.JobVersion === job.Version ? deployment.StatusDescription : '';
  return [
    factsOf(status, [
      ['Version', `${job.Version}, submitted ${formatTime(job.SubmitTime)}`],
      ['Rollout', job.Stop ? 'The app is stopped' : rollout],
    ]),
    ...tablesOf(status),
    ...(await buildJobFailureSections(
      client,
      { job, allocs, evals, deployment },
      { isVerbose: false, nowMs: Date.now() },
    )),
  ];
}

function factsOf(status: ShownStatus, ofJob: readonly (readonly [string, string])[]): string {
  const { Serving, NewestRelease: newest, Stopped, ReleaseStep, Traffic, TrafficProblem } = status;
  const other =
    newest === null || newest.Version === Serving || Stopped ? '' : `; ${newest.Version} is ${newest.Outcome}`;
  const isStepOutdated = ReleaseStep?.Status === 'failed' && ReleaseStep.Time < (newest?.Time ?? 0);
  const [open, closed] = status.HasPrivatePort ? [[], status.Addresses] : [status.Addresses, []];
  const restore = status.LastRestore;
  const facts = [
    ['Name', status.Name],
    ['Namespace', status.Namespace],
    ['Health', status.Health],
    ['Release', `${Serving ?? 'none'} serves${other}`],
    ...ofJob,
    ['Node.js', status.NodeVersion],
    ['Addresses', [...status.Domains.map((domain) => `https://${domain}`), ...open].join(', ')],
    ['Instances', closed.length === 0 ? '' : `${closed.join(', ')} (only from the region's machines)`],
    ['Private Address', status.PrivateAddress],
    ['Requests', Traffic === null ? TrafficProblem && `unknown: ${TrafficProblem}` : describeTraffic(Traffic)],
    ['Pre-deploy Step', ReleaseStep === null || isStepOutdated ? '' : runText(ReleaseStep)],
    ['Last Backup', status.LastBackup === null ? 'none' : formatAge(status.LastBackup, Date.now())],
    ['Last Restore', restore ? `${formatAge(restore.Time, Date.now())}, from ${oneLine(restore.Source)}` : ''],
  ] as const;
  return formatKeyValues(facts.filter(([, value]) => value !== ''));
}

const tablesOf = ({ Processes, CronTasks, Volumes, Crashes, Problems }: ShownStatus): readonly string[] => [
  formatTable(
    ['Process', 'Running', 'Desired', 'Releases'],
    Processes.map(({ Name, Running, Desired, Releases }) => [
      Name,
      `${Running}`,
      `${Desired}`,
      Releases.map((each) => each ?? 'unknown').join(', ') || '-',
    ]),
  ),
  formatTable(
    ['Cron Task', 'Schedule', 'Release', 'Last Run'],
    CronTasks.map(({ Name, Schedule, Release, Paused, LastRun }) => [
      Name,
      Paused ? 'paused' : Schedule || '-',
      `${Release ?? 'unknown'}`,
      runText(LastRun),
    ]),
  ),
  formatTable(
    ['Volume', 'Mounted At', 'Node', 'State'],
    Volumes.map(({ Source, Path, NodeID, State }) => [Source, Path, NodeID.slice(0, 8) || '-', State]),
  ),
  formatTable(
    ['Crashed', 'Process', 'Instance', 'Cause'],
    Crashes.map(({ Time, Group, AllocID, Reason }) => [formatTime(Time), Group, AllocID.slice(0, 8), oneLine(Reason)]),
  ),
  Problems.length === 0 ? '' : section('Problems', Problems.map(({ Message }) => `* ${oneLine(Message)}`).join('\n')),
];

const runText = (run: ShownStatus['ReleaseStep']): string =>
  run === null ? '-' : `${run.Status}, started ${formatTime(run.Time)}`;
