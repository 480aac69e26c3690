import type { ApiClient } from '@steppe/api';
import { judgeBackup } from '@steppe/apps/internal';
import {
  judgeRegion,
  listRecords,
  listVolumes,
  nextRunMs,
  readSettings,
  readStoredSecrets,
  type BackupSettings,
  type OwnedRecord,
  type VolumeSurvey,
} from '@steppe/operations/backups/internal';
import { oneLine } from '@steppe/values/internal';
import { formatKeyValues, formatTable } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatAge, formatUpcoming } from '../format/time.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { NOT_ENABLED, openSession } from './backups-session.js';

interface Result {
  readonly LastBackup: string | null;
  /** Empty if there is none. */
  readonly Problem: string;
}

/** As `-json` prints it. */
interface Status {
  readonly Enabled: true;
  readonly Repository: string;
  readonly At: string;
  readonly TimeZone: string;
  readonly Keep: Readonly<Record<'Daily' | 'Weekly' | 'Monthly', number>>;
  readonly NodeID: string;
  readonly MemoryMB: number;
  readonly Running: boolean;
  readonly NextRun: string | null;
  readonly Region: Result;
  readonly Apps: readonly (Result & { readonly Namespace: string; readonly Name: string })[];
  readonly OtherVolumes: VolumeSurvey['others'];
}

export const backupsStatus = defineCommand({
  flags: { ...CLIENT_FLAGS, json: { kind: 'bool', usage: 'print JSON' } },
  takes: '',
  help: 'Shows the settings of the scheduled backups, the last good one of the region and of each app, and the volumes that are left out. Needs a management token.',
  run: async ({ flags, io }) => {
    const { client } = await openSession(flags, io);
    const settings = await readSettings(client);
    const status = settings && (await readStatus(client, settings));
    const text = flags.json === true ? JSON.stringify(status ?? { Enabled: false }, null, 4) : status && textOf(status);
    io.writeOut(`${text ?? NOT_ENABLED}\n`);
    return 0;
  },
});

const timeOf = (ms: number | undefined): string | null => (ms === undefined ? null : new Date(ms).toJSON());

async function readStatus(client: ApiClient, settings: BackupSettings): Promise<Status> {
  const [records, volumes, secrets] = await Promise.all([
    listRecords(client),
    listVolumes(client),
    readStoredSecrets(client),
  ]);
  const resultOf = (record: OwnedRecord | undefined, problem = record && judgeBackup(record, Date.now())): Result => ({
    LastBackup: timeOf(record?.goodMs),
    Problem: problem?.cause ?? '',
  });
  return {
    Enabled: true,
    Repository: secrets?.repository.url ?? '',
    At: settings.at,
    TimeZone: settings.timeZone,
    Keep: { Daily: settings.keepDaily, Weekly: settings.keepWeekly, Monthly: settings.keepMonthly },
    NodeID: settings.nodeId,
    MemoryMB: settings.memory,
    Running: records.runs.some(({ Status }) => Status === 'running'),
    NextRun: timeOf(nextRunMs(settings)),
    Region: { LastBackup: timeOf(records.region?.goodMs), Problem: judgeRegion(records, Date.now())?.cause ?? '' },
    Apps: volumes.apps.map(({ namespace, app }) => ({
      Namespace: namespace,
      Name: app,
      ...resultOf(records.apps.find((each) => each.namespace === namespace && each.app === app)),
    })),
    OtherVolumes: volumes.others,
  };
}

function textOf({ Keep, NextRun, Region, Apps, OtherVolumes, ...status }: Status): string {
  const rowOf = (name: string, { LastBackup, Problem }: Result): string[] => [
    name,
    formatAge(LastBackup, Date.now()) || 'none',
    Problem || '-',
  ];
  const others = OtherVolumes.map(({ Name, Namespace, NodeID }) => [
    oneLine(Name),
    Namespace || '-',
    NodeID.slice(0, 8) || '-',
  ]);
  return [
    formatKeyValues([
      ['Repository', status.Repository],
      ['Schedule', `${status.At} (${status.TimeZone})`],
      ['Keeps', `${Keep.Daily} daily, ${Keep.Weekly} weekly, ${Keep.Monthly} monthly`],
      ['Node', status.NodeID.slice(0, 8)],
      ['Memory', `${status.MemoryMB} MiB`],
      ['Next Run', status.Running ? 'one is running' : NextRun === null ? 'none' : formatUpcoming(NextRun)],
    ]),
    formatTable(
      ['Backup Of', 'Last Good', 'Problem'],
      [rowOf('the region', Region), ...Apps.map((app) => rowOf(`${app.Namespace}/${app.Name}`, app))],
    ),
    ...(others.length === 0
      ? []
      : [section('Volumes of No App, Not Backed Up', formatTable(['Name', 'Namespace', 'Node'], others))]),
  ].join('\n\n');
}
