import { encodeTimestamp } from '@steppe/domain/internal';
import {
  contentOf,
  describeUnreadable,
  parseVolumeFile,
  Restic,
  type StoredBackup,
} from '@steppe/operations/backups/internal';
import { formatBytes, oneLine } from '@steppe/values/internal';
import { formatTable } from '../format/columns.js';
import { formatTime } from '../format/time.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { findRepository, REPOSITORY_FLAGS, SHORT_ID } from './fetch-backup.js';

export const backupsList = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS, ...REPOSITORY_FLAGS },
  takes: '',
  help: 'Lists the complete backups of the cluster and of volumes, oldest first. Needs restic on this machine, and either a management token, or -repository and no cluster.',
  run: async ({ flags, io }) => {
    const repository = await findRepository(flags, io, () => createCommandClient({ flags, io }));
    const { backups, unreadable } = await (await Restic.open(repository, { environment: io.environment })).list();
    const isEmpty = backups.length === 0 && unreadable.length === 0;
    io.writeOut(formatted(flags, backups.map(encodeBackup)) ?? `${isEmpty ? 'No backups' : tableOf(backups)}\n`);
    if (unreadable.length > 0) throw new Error(`The list may be incomplete: ${describeUnreadable(unreadable)}`);
    return 0;
  },
});

function encodeBackup({ id, file, host, timeMs, bytes }: StoredBackup): object {
  const name = parseVolumeFile(file);
  const { namespace: Namespace = '', app: App = '', volume: Volume = '' } = name ?? {};
  const Kind = name === undefined ? 'cluster' : 'volume';
  return { ID: id, Time: encodeTimestamp(timeMs), Kind, Namespace, App, Volume, Size: bytes, RegionID: host };
}

const tableOf = (all: readonly StoredBackup[]): string =>
  formatTable(
    ['ID', 'Time', 'Content', 'Size', 'Region ID'],
    all.map(({ id, file, host, timeMs, bytes }) => [
      id.slice(0, SHORT_ID),
      formatTime(encodeTimestamp(timeMs)),
      contentOf(file),
      formatBytes(bytes),
      oneLine(host.slice(0, SHORT_ID)),
    ]),
  );
