import type { ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { displayId } from '../format/cells.js';
import { formatKeyValues } from '../format/columns.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { readBytes } from '../shared/read-input.js';
import { untilInterrupted } from '../shared/until-interrupted.js';
import { jobPage, openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';
import { buildEndedJobFailureSection } from './job-failures.js';
import { findJob, type JobKey } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  meta: { kind: 'strings', usage: 'metadata for the job, as KEY=VALUE; may be repeated' },
  'idempotency-token': {
    kind: 'string',
    usage: 'dispatch the job only once with this token: repeated calls show the job of the first one',
  },
  'id-prefix-template': { kind: 'string', usage: 'string to include in the ID of the dispatched job' },
  priority: { kind: 'int', usage: 'priority of the dispatched job; default that of the parameterized job' },
  ...UI_FLAG,
  wait: { kind: 'bool', usage: 'wait for the dispatched job to finish, for at most 5 minutes' },
} as const satisfies FlagTable;

/** Exit code if an allocation of the dispatched job has failed. */
const FAILED = 2;
/** Timeout of `-wait`. */
const MAX_WAIT_MS = 5 * 60_000;

export const jobDispatch = defineCommand({
  flags: FLAGS,
  takes: '<job> [<file, or ->]',
  help: 'Dispatches a parameterized job with metadata and a payload from a file or standard input. Exits with 2 on a placement failure, or with -wait if the job failed.',
  run: async ({ flags, args, io }) => {
    const [id, file] = args;
    if (id === undefined) throw new UsageError('This command takes one or two arguments: <job> [<file, or ->]');
    const meta = metaOf(flags.meta ?? []);
    const payload = file === undefined ? undefined : await readBytes(file, io);
    const client = createCommandClient({ flags, io });
    const job = await findJob(client, id, {
      what: 'parameterized job',
      matches: ({ ParameterizedJob }) => ParameterizedJob,
    });
    const token = flags['idempotency-token'];
    const { DispatchedJobID, EvalID } = await withErrorPrefix('Failed to dispatch job: ', () =>
      client.put(
        '/v1/job/{id}/dispatch',
        { ...job, idempotency_token: token },
        {
          JobID: job.id,
          Payload: payload === undefined ? null : Buffer.from(payload).toString('base64'),
          Meta: meta,
          IdPrefixTemplate: flags['id-prefix-template'] ?? '',
          Priority: flags.priority ?? 0,
        },
      ),
    );
    const dispatched = { id: DispatchedJobID, namespace: job.namespace };
    await openUiIfRequested({ flags, io }, 'jobs', jobPage(dispatched));
    const shown = EvalID === '' ? [] : ([['Evaluation ID', displayId(EvalID, flags.verbose === true)]] as const);
    io.writeOut(`${formatKeyValues([['Dispatched Job ID', DispatchedJobID], ...shown])}\n`);
    if (flags.detach === true) return 0;
    let code = 0;
    if (EvalID !== '') {
      io.writeOut('\n');
      code = await reportEvaluation(client, { EvalID }, { flags, io, namespace: job.namespace });
    }
    if (flags.wait !== true) return code;
    const hasSucceeded = await untilInterrupted(io, (signal) => endOfJob(client, dispatched, signal));
    if (hasSucceeded === false) {
      const failures = await buildEndedJobFailureSection(client, dispatched, { isVerbose: flags.verbose === true });
      if (failures !== '') io.writeError(`\n${failures}\n`);
    }
    return hasSucceeded === undefined ? 1 : hasSucceeded ? 0 : FAILED;
  },
});

/** Waits until a job has ended. @returns whether all of its allocations have succeeded */
async function endOfJob(client: ApiClient, job: JobKey, interrupted: AbortSignal): Promise<boolean> {
  await withDeadline(
    { clock: new SystemClock(), timeoutMs: MAX_WAIT_MS, signals: [interrupted] },
    async (signal, scope) => {
      try {
        for await (const { Status } of client.watch('/v1/job/{id}', job, { signal })) {
          if (Status === 'dead') break;
        }
      } catch (error) {
        if (scope.isExpired)
          throw new Error(`Job ${goQuote(job.id)} did not finish within 5 minutes`, { cause: error });
        throw error;
      }
    },
  );
  const { Summary } = await client.get('/v1/job/{id}/summary', job);
  return Object.values(Summary ?? {}).every(({ Failed, Lost }) => Failed === 0 && Lost === 0);
}

function metaOf(pairs: readonly string[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const mark = pair.indexOf('=');
      if (mark === -1) throw new Error(`Error parsing meta value: ${pair}`);
      return [pair.slice(0, mark), pair.slice(mark + 1)] as const;
    }),
  );
}
