import type { DesiredUpdates, JobPlanResponse } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import type { FlagTable, FlagValues } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { placementFailures } from '#workstation';
import { formatUpcoming, timeMs } from '../format/time.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { formatted } from '../shared/output-formats.js';
import { clientForJob } from './job-client.js';
import { formatJobDiff } from './job-diff.js';
import { JOB_FILE_FLAGS, readJob } from './job-input.js';
import { printWarnings } from './job-warnings.js';
import { packLocalArtifacts } from './local-artifacts.js';
import { preemptionTable } from './preemptions.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...JOB_FILE_FLAGS,
  diff: { kind: 'bool', usage: 'show the differences from the registered job; default true' },
  'json-output': { kind: 'bool', usage: 'print the plan as JSON' },
  t: { kind: 'string', usage: 'format the plan with a Go template' },
  'policy-override': { kind: 'bool', usage: 'no effect' },
  verbose: {
    kind: 'bool',
    usage: 'show the content of added and removed parts, and the changes of each group by kind',
  },
} as const satisfies FlagTable;

/** Exit codes; the same as in Nomad. */
const UNCHANGED = 0;
const CHANGED = 1;
const FAILED = 255;
/** Kinds of updates that start or stop allocations. */
const CHANGING = ['Stop', 'Place', 'Migrate', 'DestructiveUpdate', 'Canary'] as const;

interface Submission {
  /** Path of the job file; `-` for standard input. */
  readonly path: string;
  readonly checkIndex: number;
  /** Flags with which the job was read and sent. */
  readonly flags: FlagValues<typeof CLIENT_FLAGS & typeof JOB_FILE_FLAGS>;
}

export const jobPlan = defineCommand({
  flags: FLAGS,
  takes: '<file, or ->',
  help: 'Shows what registering a job would change. Exit codes: 0 if the job is unchanged or no allocation would start or stop, 1 if some would, 255 after an error.',
  failure: FAILED,
  run: async ({ flags, args, io }) => {
    if (flags['json-output'] === true && flags.t !== undefined) {
      throw new Error('Both -json-output and -t formatting are not allowed');
    }
    const { path, job } = await packLocalArtifacts(await readJob({ flags, args, io }), io);
    const request = { Job: job, Diff: flags.diff !== false, PolicyOverride: flags['policy-override'] === true };
    const client = clientForJob(job, { flags, io });
    const plan = await withErrorPrefix('Error during plan: ', () =>
      client.put('/v1/job/{id}/plan', { id: job.ID }, request),
    );
    const data = formatted(
      flags['json-output'] === true ? { json: true } : flags.t === undefined ? {} : { t: flags.t },
      plan,
    );
    if (data === undefined) printPlan(plan, { path, flags, io });
    else io.writeOut(data);
    // An unchanged job counts as unchanged even if some of its allocations are still unplaced.
    if (plan.Diff?.Type === 'None') return UNCHANGED;
    const updates = Object.values(plan.Annotations?.DesiredTGUpdates ?? {});
    return updates.some((kinds) => CHANGING.some((kind) => (kinds[kind] ?? 0) > 0)) ? CHANGED : UNCHANGED;
  },
});

interface PrintOptions {
  /** Path of the job file. */
  readonly path: string;
  readonly flags: FlagValues<typeof FLAGS>;
  readonly io: CliIo;
}

function printPlan(plan: JobPlanResponse, { path, flags, io }: PrintOptions): void {
  const { Annotations, Diff, JobModifyIndex } = plan;
  const isVerbose = flags.verbose === true;
  if (flags.diff !== false && Diff !== null) io.writeOut(`${formatJobDiff(Diff, { isVerbose })}\n\n`);
  if (isVerbose) io.writeOut(`Changes:\n${updateLines(Annotations?.DesiredTGUpdates ?? {})}\n`);
  io.writeOut(`Scheduler dry-run:\n${outcome(plan)}\n\n`);
  const evicted = Annotations?.PreemptedAllocs ?? [];
  if (evicted.length > 0) io.writeOut(`Preemptions:\n\n${preemptionTable(evicted)}\n\n`);
  printWarnings(plan, io);
  io.writeOut(
    `Job Modify Index: ${JobModifyIndex}\n` +
      `To submit the job with version verification run:\n\n${submitCommand({ path, checkIndex: JobModifyIndex, flags })}\n\n` +
      'With -check-index, the job is only registered if it has not changed since this plan.\n',
  );
}

function outcome({ FailedTGAllocs, CreatedEvals, NextPeriodicLaunch }: JobPlanResponse): string {
  const failed = FailedTGAllocs ?? {};
  const lines =
    Object.keys(failed).length === 0
      ? ['- All tasks successfully allocated.']
      : [`- WARNING: Failed to place all allocations.\n${placementFailures(failed)}`];
  const later = (CreatedEvals ?? []).filter(({ WaitUntil }) => timeMs(WaitUntil) !== undefined);
  lines.push(...later.map(({ WaitUntil }) => `- A follow-up evaluation is due at ${WaitUntil}.`));
  if (timeMs(NextPeriodicLaunch) !== undefined) {
    lines.push(`- If submitted now, next periodic launch would be at ${formatUpcoming(NextPeriodicLaunch ?? '')}.`);
  }
  return lines.join('\n');
}

const updateLines = (updates: Readonly<Record<string, DesiredUpdates>>): string =>
  Object.entries(updates)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([group, kinds]) => {
      const counted = Object.entries(kinds).filter(([, count]) => count > 0);
      return `- ${oneLine(group)}: ${counted.length === 0 ? 'nothing' : counted.map(([kind, count]) => `${count} ${kind}`).join(', ')}\n`;
    })
    .join('');

/** The command that registers a planned job, safe to paste into a shell. */
function submitCommand({ path, checkIndex, flags }: Submission): string {
  const values: readonly (readonly [name: string, value: string | undefined])[] = [
    ...(flags.var ?? []).map((variable) => ['var', variable] as const),
    ...(flags['var-file'] ?? []).map((file) => ['var-file', file] as const),
    ['region', flags.region],
    ['namespace', flags.namespace],
    ['vault-namespace', flags['vault-namespace']],
  ];
  const words = [
    ...values.flatMap(([name, value]) => (value === undefined ? [] : [`-${name}=${value}`])),
    ...(flags['hcl2-strict'] === false ? ['-hcl2-strict=false'] : []),
    ...(flags.json === true ? ['-json'] : []),
    // Prevents a file name with a leading dash from being parsed as a flag.
    path.startsWith('-') && path !== '-' ? `./${path}` : path,
  ];
  return `steppe job run -check-index ${checkIndex} ${words.map(shellWord).join(' ')}`;
}
