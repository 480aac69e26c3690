import { UnexpectedResponse, type ApiClient, type Job, type JobSubmission } from '@steppe/api';
import { shellWord } from '@steppe/command-line';
import { parseJobFile } from '@steppe/domain';
import { parseBody, SourceText, type Attribute } from '@steppe/hcl';
import { encodeJson, goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { writeValue } from '../format/control-characters.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { findJob, requireJobId, type JobKey } from './job-lookup.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  ...OUTPUT_FLAGS,
  version: { kind: 'int', usage: 'show this version of the job' },
  hcl: { kind: 'bool', usage: 'print the file from which the job was registered' },
  'with-vars': {
    kind: 'bool',
    usage: 'with -hcl: also print a command that registers the job with the same variables',
  },
} as const satisfies FlagTable;

export const jobInspect = defineCommand({
  flags: FLAGS,
  takes: '<job>',
  help: 'Prints a job as JSON, in an object with the key "Job" unless -json is given. "steppe job run" accepts both forms.',
  run: async ({ flags, args, io }) => {
    requireOneFormat(flags);
    const client = createCommandClient({ flags, io });
    const found = await findJob(client, requireJobId(args));
    if (flags.hcl !== true) {
      const job = await withErrorPrefix('Error inspecting job: ', () => fetchJob(client, found, flags.version));
      io.writeOut(formatted(flags, job) ?? encodeJson({ Job: job }, { pretty: true }));
      return 0;
    }
    const submission = await withErrorPrefix('Error inspecting job: ', () =>
      fetchSubmission(client, found, flags.version),
    );
    writeValue(io, submission.Source.endsWith('\n') ? submission.Source : `${submission.Source}\n`);
    if (flags['with-vars'] === true) io.writeError(`\n${howToRegister(submission, found, flags.version)}\n`);
    return 0;
  },
});

function requireOneFormat({ hcl, json, t, 'with-vars': withVariables }: FlagValues<typeof FLAGS>): void {
  if (hcl === true && json === true) throw new UsageError('can only use one of -hcl or -json');
  if (hcl === true && t !== undefined) throw new UsageError('can only use one of -hcl or -t');
  if (hcl !== true && withVariables === true) throw new UsageError('can only use -with-vars with -hcl');
}

async function fetchJob(client: ApiClient, found: JobKey, version: number | undefined): Promise<Job> {
  if (version === undefined) return await client.get('/v1/job/{id}', found);
  const { Versions } = await client.get('/v1/job/{id}/versions', found);
  const job = Versions.find(({ Version }) => Version === version);
  if (job !== undefined) return job;
  throw new Error(`job ${goQuote(found.id)} with version ${version} couldn't be found`);
}

async function fetchSubmission(client: ApiClient, found: JobKey, version: number | undefined): Promise<JobSubmission> {
  const { Version } = await fetchJob(client, found, version);
  try {
    const query = { ...found, version: Version };
    return await client.get('/v1/job/{id}/submission', query);
  } catch (error) {
    if (!(error instanceof UnexpectedResponse) || error.status !== 404) throw error;
    const problem = `job ${goQuote(found.id)} with version ${Version} was registered without its source`;
    throw new Error(problem, { cause: error });
  }
}

/** A shell command that registers the same job again. */
function howToRegister(submission: JobSubmission, job: JobKey, version: number | undefined): string {
  const namespace = `-namespace=${job.namespace}`;
  const inspect = [namespace, ...(version === undefined ? [] : [`-version=${version}`]), '-hcl', job.id];
  const run = [namespace, ...flagsOfSubmission(submission), '-'];
  return `To run this job as originally submitted:\n\nsteppe job inspect ${inspect.map(shellWord).join(' ')} | steppe job run ${run.map(shellWord).join(' ')}`;
}

/** Flags for `job run` that set the variables of a submitted job to the same values, one per variable. */
function flagsOfSubmission({ Source, Format, VariableFlags, Variables }: JobSubmission): readonly string[] {
  if (Format === 'json') return ['-json'];
  const { declared } = parseJobFile(Source);
  const values = new Map<string, string>();
  const source = new SourceText('variables', Variables);
  for (const attribute of parseBody(source).body.attributes) {
    const type = declared.get(attribute.name)?.type;
    const isPlain = type === undefined || type.kind === 'text' || type.kind === 'number';
    values.set(attribute.name, valueOf(attribute, source, isPlain));
  }
  for (const [name, value] of Object.entries(VariableFlags ?? {})) values.set(name, value);
  return [...values].filter(([name]) => declared.has(name)).map(([name, value]) => `-var=${name}=${value}`);
}

/** Value for `-var`: plain text for string variables, otherwise the HCL expression. */
function valueOf({ value }: Attribute, source: SourceText, isPlain: boolean): string {
  if (isPlain && value.kind === 'literal' && value.value.kind === 'text') return value.value.text;
  return source.text.slice(value.start, value.end);
}
