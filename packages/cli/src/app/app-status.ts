import type { AllocationListStub, ApiClient, Job } from '@steppe/api';
import { unlessDenied } from '@steppe/api/internal';
import {
  codeOf,
  CRON_PREFIX,
  listAddresses,
  listAppVolumes,
  listParts,
  partId,
  rightsOf,
  runningProcesses,
  specOfJob,
  volumePrefix,
  warnOfFaultyHelper,
  warnUnlessServed,
  type Part,
} from '@steppe/apps/internal';
import { isDeepStrictEqual } from 'node:util';
import { formatKeyValues, formatTable } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { defineCommand } from '../shared/command.js';
import { warnTo } from './event-printer.js';
import { COMMON_FLAGS, findApp } from './find-app.js';

export const appStatus = defineCommand({
  flags: COMMON_FLAGS,
  takes: '',
  help: 'Shows the version, addresses, processes, release step, cron tasks and volumes of an app.',
  run: async ({ flags, io }) => {
    const {
      client,
      name,
      app: { job, spec },
    } = await findApp(flags, io);
    const [allocs, deployment, parts, addresses] = await Promise.all([
      client.get('/v1/job/{id}/allocations', { id: name }),
      client.get('/v1/job/{id}/deployment', { id: name }),
      listParts(client, name),
      listAddresses(client, name),
    ]);
    const domains = spec.domains.map((domain) => `https://${domain}`);
    const step = parts.find(({ ID }) => ID === partId(name, 'release'));
    const facts = [
      ['Name', name],
      ['Namespace', job.Namespace],
      ['Version', `${job.Version}, submitted ${formatTime(job.SubmitTime)}`],
      [
        'Rollout',
        job.Stop ? 'The app is stopped' : deployment?.JobVersion === job.Version ? deployment.StatusDescription : '',
      ],
      ['Addresses', [...domains, ...addresses].join(', ')],
      ['Release Step', step === undefined ? '' : await describeRun(client, step)],
    ] as const;
    const sections = [
      formatKeyValues(facts.filter(([, value]) => value !== '')),
      formatTable(
        ['Process', 'Running', 'Desired', 'Versions'],
        runningProcesses(spec).length === 0 ? [] : processRows(job, allocs),
      ),
      formatTable(['Cron Task', 'Schedule', 'Release', 'Last Run'], await cronRows(client, job, parts)),
      formatTable(['Volume', 'Mounted At', 'Node', 'State'], await volumeRows(client, job)),
    ];
    io.writeOut(`${sections.filter((section) => section !== '').join('\n\n')}\n`);
    warnOfFaultyHelper(job, warnTo(io));
    if (domains.length > 0) await warnUnlessServed(client, job.Namespace, warnTo(io));
    return 0;
  },
});

const processRows = ({ TaskGroups, Stop }: Job, allocs: readonly AllocationListStub[]): readonly string[][] =>
  (TaskGroups ?? []).map(({ Name, Count }) => {
    const running = allocs.filter(
      (each) =>
        each.TaskGroup === Name && each.DesiredStatus === 'run' && each.TaskStates?.['app']?.State === 'running',
    );
    return [
      Name,
      `${running.length}`,
      `${Stop ? 0 : Count}`,
      [...new Set(running.map(({ JobVersion }) => JobVersion))].join(', ') || '-',
    ];
  });

function cronRows(client: ApiClient, job: Job, parts: readonly Part[]): Promise<readonly string[][]> {
  const prefix = partId(job.ID, CRON_PREFIX);
  const registered = parts.filter(({ ID, ParentID, Stop }) => ID.startsWith(prefix) && ParentID === '' && !Stop);
  const names = new Set([...Object.keys(specOfJob(job).cron), ...registered.map(({ ID }) => ID.slice(prefix.length))]);
  return Promise.all(
    [...names].map(async (name) => {
      const id = `${prefix}${name}`;
      if (!registered.some(({ ID }) => ID === id)) return [name, '-', 'not registered; deploy again', '-'];
      const cron = await client.get('/v1/job/{id}', { id });
      const [last] = parts.filter(({ ParentID }) => ParentID === id).toSorted((a, b) => b.CreateIndex - a.CreateIndex);
      const release = isDeepStrictEqual(releaseOf(cron), releaseOf(job)) ? 'current' : 'another; deploy again';
      return [
        name,
        cron.Periodic?.Specs?.join(', ') ?? '',
        release,
        last === undefined ? '-' : await describeRun(client, last),
      ];
    }),
  );
}

async function describeRun(client: ApiClient, { ID: id, SubmitTime, Status }: Part): Promise<string> {
  const [last] = (await client.get('/v1/job/{id}/allocations', { id })).toSorted(
    (a, b) => b.CreateIndex - a.CreateIndex,
  );
  return `${Status === 'pending' ? Status : (last?.ClientStatus ?? Status)}, started ${formatTime(SubmitTime)}`;
}

async function volumeRows(client: ApiClient, job: Job): Promise<readonly string[][]> {
  const volumes = rightsOf(job).volumes;
  const known = volumes.length === 0 ? [] : await unlessDenied(listAppVolumes(client, volumePrefix(job.ID)));
  return volumes.map(({ source, destination }) => {
    const volume = known?.find(({ Name }) => Name === source);
    return [
      source,
      destination,
      volume?.NodeID.slice(0, 8) ?? '-',
      volume?.State ?? (known === undefined ? 'unknown' : 'missing'),
    ];
  });
}

const releaseOf = (job: Job): unknown => [codeOf(rightsOf(job)), rightsOf(job).storedKeys];
