import { listHelper, listProgram, readBackupRecord } from '@steppe/apps/internal';
import {
  checkRepository,
  chooseNode,
  DEFAULT_SETTINGS,
  installBackups,
  nextRunMs,
  readSettings,
  readStoredSecrets,
  REGION_RECORD,
  setDueTime,
  variablesIn,
  type BackupSettings,
  type Repository,
} from '@steppe/operations/backups/internal';
import { INIT_FLAGS } from '@steppe/setup/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { isAbsolute } from 'node:path';
import { PASSPHRASE_VARIABLE, readPassphrase } from '../backup/passphrase.js';
import { formatUpcoming } from '../format/time.js';
import { serversOf } from '../machine/addresses.js';
import { resolveNodeId } from '../node/node-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand, UsageError } from '../shared/command.js';
import { createInstallSession } from '../shared/install-session.js';
import { runNow } from './backups-run.js';
import { openSession, type BackupsSession } from './backups-session.js';

export const BACKUPS_PROGRAM = { packageName: '@steppe/cli', name: 'backup-run', from: import.meta.url };
/** Deriving the key of the region's file alone takes 256 MiB. */
const MIN_MEMORY = 448;

const FLAGS = {
  ...CLIENT_FLAGS,
  'passphrase-file': INIT_FLAGS['passphrase-file'],
  at: { kind: 'string', value: 'cron', usage: `when to back up; initially "${DEFAULT_SETTINGS.at}"` },
  'time-zone': {
    kind: 'string',
    usage: `time zone of -at and of the days that are kept, such as Europe/Berlin; initially ${DEFAULT_SETTINGS.timeZone}`,
  },
  'keep-daily': {
    kind: 'int',
    usage: `days of which the last backup is kept; initially ${DEFAULT_SETTINGS.keepDaily}`,
  },
  'keep-weekly': {
    kind: 'int',
    usage: `weeks of which the last backup is kept; initially ${DEFAULT_SETTINGS.keepWeekly}`,
  },
  'keep-monthly': {
    kind: 'int',
    usage: `months of which the last backup is kept; initially ${DEFAULT_SETTINGS.keepMonthly}`,
  },
  exclude: {
    kind: 'strings',
    usage:
      'volume that is not backed up, as NAME or NAMESPACE/NAME with wildcards; may be repeated, and an empty one clears the list',
  },
  node: {
    kind: 'string',
    value: 'node id or prefix',
    usage: 'node that makes the backups, and gets a management token; initially one on the machine of a server',
  },
  memory: { kind: 'int', usage: `memory of a run in MiB; initially ${DEFAULT_SETTINGS.memory}` },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;
type Schedule = Omit<BackupSettings, 'nodeId'>;

export const backupsEnable = defineCommand({
  flags: FLAGS,
  takes: '[<repository>]',
  help: 'Backs up the region and all host volumes on a schedule, to a restic repository such as s3:https://HOST/BUCKET, with the credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. It tries the repository from a node, creates it if necessary, and makes the first backup. Needs a management token. Settings carry over to later runs.',
  run: async ({ flags, args: [url, extra], io }) => {
    if (extra !== undefined) throw new UsageError('This command takes at most one argument: <repository>');
    const session = await openSession(flags, io);
    const { client } = session;
    const [earlier, stored] = [await readSettings(client), await readStoredSecrets(client)];
    const schedule = settingsFor(flags, earlier ?? DEFAULT_SETTINGS);
    const repository = await repositoryFor(url, flags, io, stored?.repository);
    const node = await chooseNode(client, {
      requested: flags.node === undefined ? undefined : await resolveNodeId(client, flags.node),
      current: earlier?.nodeId,
      hostsOf: (servers) => serversOf(servers).flatMap(({ api, bound }) => [api.host, bound?.host]),
    });
    const settings = { ...schedule, nodeId: node.ID };
    const isSameNode = earlier?.nodeId === node.ID;

    const nodeName = `the node ${oneLine(node.Name)} (${node.ID.slice(0, 8)})`;
    const installation = {
      files: listBackupsProgram(),
      caller: session.caller,
      settings,
      repository,
      stored,
      isSameNode,
      nodeName,
    };
    await installBackups(createInstallSession(client, io), installation);
    const record = await readBackupRecord(client, REGION_RECORD);
    const dueMs = nextRunMs(settings) ?? 0;
    await setDueTime(session, dueMs);

    io.writeOut(`Backups are on. The next is at ${formatUpcoming(new Date(dueMs).toJSON())}.\n`);
    if (earlier !== undefined && !isSameNode) session.warn(moveWarning(session, stored?.token.accessor));
    if (isSameNode && record?.goodMs !== undefined && stored?.repository.url === repository.url) {
      io.writeOut('`steppe backups run` makes one now.\n');
      return 0;
    }
    io.writeOut('Keep the passphrase and the credentials outside the cluster. Nobody can restore without them.\n\n');
    return runNow(session);
  },
});

/** A restore hands the oldest management token to the operator, which may be that of the job. */
export function moveWarning({ caller }: Pick<BackupsSession, 'caller'>, earlierToken: string | undefined): string {
  const token =
    caller === earlierToken
      ? `your own token was that of the earlier node, and is still valid. Switch to one from \`steppe acl token create -type=management\`, and run \`steppe acl token delete ${caller}\``
      : 'the token of the earlier node is revoked';
  return `${token}. That node has also had the passphrase and the credentials, so change to a new repository if others may have its disk`;
}

/** The job needs the helper of apps for their `backup` commands. Outside of a bundle, that is among its dependencies. */
export function listBackupsProgram(): ReturnType<typeof listProgram> {
  const [own, helper] = [listProgram(BACKUPS_PROGRAM), listHelper()];
  return own.module.endsWith('.mjs') ? { ...own, entries: [...helper.entries, ...own.entries] } : own;
}

function settingsFor(flags: Flags, earlier: Schedule): Schedule {
  const settings = {
    at: flags.at ?? earlier.at,
    timeZone: flags['time-zone'] ?? earlier.timeZone,
    keepDaily: flags['keep-daily'] ?? earlier.keepDaily,
    keepWeekly: flags['keep-weekly'] ?? earlier.keepWeekly,
    keepMonthly: flags['keep-monthly'] ?? earlier.keepMonthly,
    memory: flags.memory ?? earlier.memory,
    exclude: flags.exclude?.filter(Boolean) ?? earlier.exclude,
  };
  const { at, keepDaily, keepWeekly, keepMonthly, memory } = settings;
  if (nextRunMs({ at, timeZone: 'UTC' }) === undefined)
    throw new UsageError(`-at must be a cron expression that matches a future time, such as "${DEFAULT_SETTINGS.at}"`);
  if (nextRunMs(settings) === undefined) throw new UsageError('-time-zone must be a name such as Europe/Berlin');
  if (Math.min(keepDaily, keepWeekly, keepMonthly) < 0)
    throw new UsageError('-keep-daily, -keep-weekly and -keep-monthly cannot be negative');
  if (memory < MIN_MEMORY) throw new UsageError(`-memory must be at least ${MIN_MEMORY}`);
  return settings;
}

/** Without an address, the environment is ignored, because it may have the credentials of something else. */
async function repositoryFor(
  given: string | undefined,
  { 'passphrase-file': file }: Flags,
  io: CliIo,
  stored: Repository | undefined,
): Promise<Repository> {
  const url = given ?? stored?.url;
  if (url === undefined) throw new UsageError('Name the repository, such as s3:https://HOST/BUCKET');
  if (isAbsolute(url))
    throw new Error('A directory would be in the sandbox of the job, and vanish with it. Use s3:https://HOST/BUCKET.');
  const same = url === stored?.url ? stored : undefined;
  const environment = given === undefined ? {} : io.environment;
  const found = variablesIn(environment);
  const credentials = Object.keys(found).length > 0 ? found : (same?.credentials ?? {});
  checkRepository({ url, credentials });
  const isKept = same !== undefined && file === undefined && !environment[PASSPHRASE_VARIABLE];
  return { url, credentials, passphrase: isKept ? same.passphrase : await readPassphrase(file, io, 'encrypt') };
}
