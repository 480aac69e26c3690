import { encodeTimestamp } from '@steppe/domain/internal';
import {
  contentOf,
  describeUnreadable,
  parseHostVolumeFile,
  parseVolumeFile,
  TRAEFIK_FILE,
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

function encodeBackup({ id, file, host, timeMs, bytes, isTorn }: StoredBackup): object {
  const [ofApp, other] = [parseVolumeFile(file), parseHostVolumeFile(file)];
  const { namespace: Namespace = '' } = ofApp ?? other ?? {};
  const [App, Volume] = [ofApp?.app ?? '', ofApp?.volume ?? other?.name ?? ''];
  const Kind = other?.kind === 'dump' ? 'dump' : Volume ? 'volume' : file === TRAEFIK_FILE ? 'program' : 'cluster';
  const Time = encodeTimestamp(timeMs);
  return { ID: id, Time, Kind, Namespace, App, Volume, Size: bytes, RegionID: host, MayBeTorn: isTorn };
}

const tableOf = (all: readonly StoredBackup[]): string =>
  formatTable(
    ['ID', 'Time', 'Content', 'Size', 'Region ID'],
    all.map(({ id, file, host, timeMs, bytes, isTorn }) => [
      id.slice(0, SHORT_ID),
      formatTime(encodeTimestamp(timeMs)),
      `${contentOf(file)}${isTorn ? ' (may be torn)' : ''}`,
      formatBytes(bytes),
      oneLine(host.slice(0, SHORT_ID)),
    ]),
  );
