import type { ApiClient, Job, NodeListStub } from '@steppe/api';
import { statusOf, unlessMissing } from '@steppe/api/internal';
import { describeVolume, isReachable } from '@steppe/apps/internal';
import {
  applyRestores,
  awaitService,
  cancelHold,
  chooseBackup,
  findRoom,
  listOwnRecords,
  listWantedVolumes,
  planRestore,
  takesWork,
  type JobName,
  type PlannedRestore,
  type WantedVolume,
} from '@steppe/operations/backups/internal';
import { goQuote, type FlagTable } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { resolveNodeId } from '../node/node-lookup.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { confirm } from '../shared/confirm.js';
import { requireArgument } from '../shared/require-argument.js';
import { describeBackup, findRepository, listOwnBackups, REPOSITORY_FLAGS } from './fetch-backup.js';
import { withTransfers } from './transfer-session.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...REPOSITORY_FLAGS,
  backup: {
    kind: 'string',
    usage: 'ID of `steppe backups list`; other volumes get the backups nearest to it; default latest',
  },
  from: { kind: 'string', value: '[namespace/]name', usage: 'restore the backups of this other app or job' },
  node: { kind: 'string', value: 'node id or prefix', usage: 'node for volumes that are lost; default one with room' },
  'dry-run': { kind: 'bool', usage: 'only print what would change' },
  yes: { kind: 'bool', usage: 'do not ask for confirmation' },
  cancel: {
    kind: 'bool',
    usage: 'give up an unfinished restore or move, and start with the files that the volumes have',
  },
} as const satisfies FlagTable;

export const backupsRestore = defineCommand({
  flags: FLAGS,
  takes: '<app or job>',
  help: 'Replaces the data in all host volumes of an app or a job with a backup, and creates those that are lost. It prints its plan, asks, stops the allocations on the volumes, and waits until they are healthy again. Needs restic on this machine and a management token. Can be repeated after an interruption.',
  run: async ({ flags, args, io }) => {
    const id = requireArgument(args, '<app or job>');
    if (args.length > 1) throw new UsageError('This command restores one app or job at a time');
    const client = createCommandClient({ flags, io });
    await requireManagement(client);
    const job = await unlessMissing(client.get('/v1/job/{id}', { id }));
    if (job === undefined)
      throw new Error(
        `The namespace "${client.namespace}" has no app or job ${goQuote(id)}. Name another with -namespace, or deploy it first.`,
      );
    const nodes = await client.get('/v1/nodes', {});
    const wanted = await listWantedVolumes(client, job, { nodes, from: parseFrom(flags.from, job.Namespace) });
    if (wanted.length === 0) throw new Error(`${oneLine(id)} writes to no host volume.`);
    if (flags.cancel === true) return cancel(client, wanted, io);

    const { restic, listing } = await listOwnBackups(await findRepository(flags, io, () => client), client, io);
    const { backup = 'latest' } = flags;
    const chosen = backup === 'latest' ? 'together' : chooseBackup(listing, backup, '');
    const { restores, unsaved, refusal } = planRestore(wanted, { ...listing, nodes }, chosen);
    if (refusal !== undefined) throw new Error(refusal);
    if (restores.length === 0)
      throw new Error(
        flags.from === undefined
          ? `The repository has no good backup of the volumes of ${oneLine(id)}. \`steppe backups list\` shows what it has.`
          : `The repository has no good backup of ${oneLine(flags.from)} that fits ${oneLine(id)}. Two apps must give their volumes the same names, and two jobs their groups and volume blocks.`,
      );
    const named = flags.node === undefined ? [] : [await resolveNodeId(client, flags.node)];
    const heir = restores.every(({ volume }) => volume)
      ? undefined
      : await chooseHeir(client, { job, nodes, wanted }, named);
    const isRunning = job.Type === 'service' && !job.Stop && job.TaskGroups?.some(({ Count }) => Count !== 0) === true;
    const steps = [
      'stop the allocations that use these volumes, until all are restored',
      ...restores.map((each) => describeRestore(each, heir)),
      ...unsaved.map((each) => `leave ${describeVolume(each)} as it is, because it has no good backup`),
    ];
    io.writeOut(
      `${[`To restore ${oneLine(id)}, this will:`, ...steps].join('\n  - ')}\nWhat was written since then is lost.\n`,
    );
    if (flags['dry-run'] === true) return 0;
    if (flags.yes !== true && io.isInputTerminal !== true)
      throw new Error('Nothing was changed. To restore without a terminal, pass -yes.');
    if (flags.yes !== true && !(await confirm(io, 'Continue?'))) return 1;

    await withTransfers({ flags, io }, async (session) => {
      const source = restic.with({ signal: session.signal });
      // The job must not be stopped for a backup that may have lost data.
      if ((await listOwnRecords(client)).region?.failureKind === 'corrupt')
        for (const each of restores)
          for await (const _ of session.track('Checking the backup', source.read(each.backup)));
      const volumes = await applyRestores(session, source, restores, heir?.ID ?? '');
      if (!isRunning) return;
      // A job that has failed on its old data would wait for the delay of its rescheduling.
      await client.put('/v1/job/{id}/evaluate', { id }, { JobID: id, EvalOptions: { ForceReschedule: true } });
      io.writeOut(`Waiting for ${oneLine(id)} to be healthy\n`);
      await awaitService(session, volumes);
    });
    io.writeOut(
      `Restored ${oneLine(id)}${isRunning ? ', which runs again' : job.Stop ? ', which stays stopped' : ''}.\n`,
    );
    return 0;
  },
});

const requireManagement = (client: ApiClient): Promise<unknown> =>
  client.get('/v1/operator/raft/configuration').catch((cause: unknown) => {
    throw statusOf(cause) === 403 ? new Error('This command needs a management token.', { cause }) : cause;
  });

export const describeRestore = ({ wanted, volume, backup }: PlannedRestore, heir: NodeListStub | undefined): string =>
  volume === undefined
    ? `create ${describeVolume(wanted)} on ${oneLine(heir?.Name ?? '')}, from ${describeBackup(backup)}`
    : `replace the files of ${describeVolume(volume)} with ${describeBackup(backup)}`;

function parseFrom(from: string | undefined, own: string): JobName | undefined {
  if (from === undefined) return undefined;
  const [first = '', ...rest] = from.split('/');
  const name = rest.length === 0 ? { namespace: own, id: first } : { namespace: first, id: rest.join('/') };
  if (name.namespace === '' || name.id === '') throw new UsageError('-from must be NAME or NAMESPACE/NAME');
  return name;
}

interface Placement {
  readonly job: Job;
  readonly nodes: readonly NodeListStub[];
  readonly wanted: readonly WantedVolume[];
}

/** Chooses the node for lost volumes: the named one, that of the job's other volumes, or any with room for the job. */
async function chooseHeir(
  client: ApiClient,
  { job, nodes, wanted }: Placement,
  named: readonly string[],
): Promise<NodeListStub> {
  const used = wanted.flatMap(({ line }) => line.map(({ nodeId }) => nodeId));
  const [fixed] = [...named, ...used].flatMap((id) => nodes.filter((node) => node.ID === id && isReachable(node)));
  if (fixed !== undefined) return fixed;
  if (named.length > 0) throw new Error(`The node of -node is down; see \`steppe node status\`.`);
  const demands = (job.TaskGroups ?? [])
    .filter(({ Volumes }) => Object.keys(Volumes ?? {}).length > 0)
    .map((group) => ({ job, group, count: 1, followsVolumes: true, avoided: [] }));
  const found = await findRoom(client, demands, nodes.filter(takesWork));
  if (typeof found === 'string')
    throw new Error(`Nothing was changed, because no node has room for the job:\n${found}`);
  return found;
}

async function cancel(client: ApiClient, wanted: readonly WantedVolume[], io: CliIo): Promise<number> {
  const lines: string[] = [];
  for (const each of wanted) {
    const { released, isReverted } = await cancelHold({ client, report: () => undefined }, each);
    const files = isReverted === true ? 'its files from before the restore' : 'the files that it has';
    if (released !== undefined) lines.push(`Released ${describeVolume(released)} with ${files}.`);
    for (const { id, namespace } of each.line.filter((volume) => released && volume !== released && volume.id !== ''))
      lines.push(`Delete the spare one with \`steppe volume delete -type=host -force -namespace=${namespace} ${id}\`.`);
  }
  io.writeOut(`${lines.join('\n') || 'It has no unfinished restore that could be given up.'}\n`);
  return 0;
}
