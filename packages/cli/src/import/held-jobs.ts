import { UnexpectedResponse, type ApiClient, type HeldJob } from '@steppe/api';
import { DEFAULT_NAMESPACE } from '@steppe/domain/internal';
import { goQuote } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { formatColumns } from '../format/columns.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { fetchImportedKeys } from './destination.js';
import { HELD_VOLUMES, inOneLine, section, SHARED_VOLUMES } from './import-report.js';

type JobName = Pick<HeldJob, 'Namespace' | 'ID'>;

const BATCH = 200;

const send = <T>(action: string, request: () => Promise<T>): Promise<T> =>
  withErrorPrefix(`Error ${action}: `, () =>
    request().catch((error: unknown) => {
      if (!(error instanceof UnexpectedResponse) || error.status !== 404) throw error;
      const advice = 'If NOMAD_ADDR names Nomad, unset it: other commands would act on Nomad, too.';
      throw new Error(`The agent is Nomad, or a Steppe without imports. ${advice}`, { cause: error });
    }),
  );

const fetchHeldJobs = (client: ApiClient, namespace: string): Promise<readonly HeldJob[]> =>
  send('listing held jobs', () => client.get('/v1/operator/import/held', { namespace }));

/** Such a job may have finished on Nomad since its import. */
const runsOnce = ({ Type, Periodic, ParameterizedJob }: HeldJob): boolean =>
  (Type === 'batch' || Type === 'sysbatch') && !Periodic && !ParameterizedJob;

const nameOf = ({ Namespace, ID }: JobName): string => `${Namespace}/${ID}`;

export const importStatus = defineCommand({
  flags: { ...CLIENT_FLAGS, ...OUTPUT_FLAGS },
  takes: '',
  help: 'Lists the imported jobs and CSI volumes that are held, in all namespaces unless one is given.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const namespace = connectionOf({ flags, io }).namespace || '*';
    const jobs = await fetchHeldJobs(client, namespace);
    const keys = await send('listing held volumes', () => fetchImportedKeys(client, 'csi-holds'));
    const volumes = section(
      HELD_VOLUMES,
      keys.filter((key) => namespace === '*' || key.startsWith(`${namespace}/`)),
    );
    const rows = jobs.map((job) => [
      job.Namespace,
      job.ID,
      `${job.Type}${job.Periodic ? '/periodic' : ''}${job.ParameterizedJob ? '/parameterized' : ''}`,
      `${job.Version}`,
      job.Partial ? 'incomplete; repeat the import' : runsOnce(job) ? 'held; unfinished on Nomad' : 'held',
    ]);
    const table = formatColumns([['Namespace', 'ID', 'Type', 'Version', 'State'], ...rows]);
    io.writeOut(formatted(flags, jobs) ?? `${jobs.length === 0 ? 'No held jobs' : table}\n${volumes}`);
    return 0;
  },
});

export const importRelease = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    all: { kind: 'bool', usage: 'activate the held jobs of the namespace, or of all with -namespace=*' },
    volume: {
      kind: 'string',
      value: 'volume id',
      usage: 'activate this CSI volume instead, without checking that Nomad has stopped using it',
    },
  },
  takes: '[<job>...]',
  help: 'Starts imported jobs, and the schedules of periodic ones. A batch job that was unfinished on Nomad starts from the beginning, so -all leaves it held.',
  run: async ({ flags, args, io }) => {
    const isAll = flags.all === true;
    if ([isAll, args.length > 0, flags.volume !== undefined].filter(Boolean).length !== 1) {
      throw new UsageError('This command takes either job IDs or -all, or else -volume');
    }
    const client = createCommandClient({ flags, io });
    const namespace = connectionOf({ flags, io }).namespace || DEFAULT_NAMESPACE;
    if (!isAll) {
      if (namespace === '*') throw new UsageError('-namespace=* needs -all');
      if (flags.volume !== undefined) return releaseVolume(client, { Namespace: namespace, ID: flags.volume }, io);
      return release(
        client,
        args.map((ID) => ({ Namespace: namespace, ID })),
        io,
      );
    }
    const held = await fetchHeldJobs(client, namespace);
    if (held.length === 0) {
      if (namespace !== '*') await send('reading namespace', () => requireNamespace(client, namespace));
      io.writeOut(`No held jobs in ${namespace === '*' ? 'any namespace' : `namespace ${goQuote(namespace)}`}\n`);
    }
    const code = await release(
      client,
      held.filter((job) => !runsOnce(job)),
      io,
    );
    const title = 'Still held, because they may have finished on Nomad. Repeat the import, or release them by ID:';
    io.writeOut(section(title, held.filter(runsOnce).map(nameOf)));
    return code;
  },
});

/** @returns the exit code */
async function releaseVolume(client: ApiClient, volume: JobName, io: CliIo): Promise<number> {
  const [result] = await send('releasing volume', () =>
    client.put('/v1/operator/import', {}, { Kind: 'csi-holds', Objects: [{ ...volume, AccessModes: [] }] }),
  );
  const name = `CSI volume ${inOneLine(nameOf(volume))}`;
  io.writeOut(result?.Outcome === 'updated' ? `Released ${name}\n` : `${name} is not held\n`);
  if (result?.Outcome === 'updated') io.writeError(`Warning: ${SHARED_VOLUMES}\n`);
  return 0;
}

async function requireNamespace(client: ApiClient, name: string): Promise<void> {
  const found = await client.get('/v1/namespaces', { prefix: name });
  if (!found.some(({ Name }) => Name === name)) throw new Error(`namespace ${goQuote(name)} does not exist`);
}

/** @returns the exit code */
async function release(client: ApiClient, jobs: readonly JobName[], io: CliIo): Promise<number> {
  let code = 0;
  for (let at = 0; at < jobs.length; at += BATCH) {
    const Jobs = jobs.slice(at, at + BATCH).map(({ Namespace, ID }) => ({ Namespace, ID }));
    for (const result of await send('releasing jobs', () => client.put('/v1/operator/import/release', {}, { Jobs }))) {
      const { Outcome, EvalID, Reason, Warnings } = result;
      const name = inOneLine(nameOf(result));
      if (Outcome === 'refused') {
        io.writeError(`Error releasing ${name}: ${inOneLine(Reason)}\n`);
        code = 1;
      } else if (Outcome === 'unchanged') io.writeOut(`${name} is not held\n`);
      else io.writeOut(`Released ${name}${EvalID === '' ? '' : `, evaluation ${EvalID.slice(0, 8)}`}\n`);
      for (const warning of Warnings) io.writeOut(`  warning: ${inOneLine(warning)}\n`);
    }
  }
  return code;
}
