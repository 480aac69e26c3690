import { readBackupsStatus, type BackupResult, type BackupsStatus } from '@steppe/operations/backups/internal';
import { oneLine } from '@steppe/values/internal';
import { formatKeyValues, formatTable } from '../format/columns.js';
import { section } from '../format/section.js';
import { formatAge, formatUpcoming } from '../format/time.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { NOT_ENABLED, openSession } from './backups-session.js';

export const backupsStatus = defineCommand({
  flags: { ...CLIENT_FLAGS, json: { kind: 'bool', usage: 'print JSON' } },
  takes: '',
  help: 'Shows the settings of the scheduled backups, the last good one of the region, each app and each other volume, and the volumes that are left out. Needs a management token.',
  run: async ({ flags, io }) => {
    const { client } = await openSession(flags, io);
    const status = await readBackupsStatus(client);
    const text =
      flags.json === true ? JSON.stringify(status ?? { Enabled: false }, null, 4) : status && formatStatus(status);
    io.writeOut(`${text ?? NOT_ENABLED}\n`);
    return 0;
  },
});

function formatStatus({ Keep, NextRun, Region, Apps, Volumes, OtherVolumes, ...status }: BackupsStatus): string {
  const rowOf = (name: string, { LastBackup, Problem }: BackupResult): string[] => [
    name,
    formatAge(LastBackup, Date.now()) || 'none',
    Problem || '-',
  ];
  const others = OtherVolumes.map(({ Name, Namespace, NodeID, Reason }) => [
    oneLine(Name),
    Namespace || '-',
    NodeID.slice(0, 8) || '-',
    Reason,
  ]);
  return [
    formatKeyValues([
      ['Repository', status.Repository],
      ['Schedule', `${status.At} (${status.TimeZone})`],
      ['Keeps', `${Keep.Daily} daily, ${Keep.Weekly} weekly, ${Keep.Monthly} monthly`],
      ['Node', status.NodeID.slice(0, 8)],
      ['Memory', `${status.MemoryMB} MiB`],
      ['Last Check', formatAge(status.LastCheck, Date.now()) || 'none'],
      ['Next Run', status.Running ? 'one is running' : NextRun === null ? 'none' : formatUpcoming(NextRun)],
    ]),
    formatTable(
      ['Backup Of', 'Last Good', 'Problem'],
      [
        rowOf('the region', Region),
        ...Apps.map((app) => rowOf(`${app.Namespace}/${app.Name}`, app)),
        ...Volumes.map((each) =>
          rowOf(
            oneLine(`volume ${each.Namespace && `${each.Namespace}/`}${each.Name} on ${each.NodeID.slice(0, 8)}`),
            each,
          ),
        ),
      ],
    ),
    ...(others.length === 0
      ? []
      : [section('Volumes That Are Not Backed Up', formatTable(['Name', 'Namespace', 'Node', 'Reason'], others))]),
  ].join('\n\n');
}
