import { ConnectionFailed, type JobValidateResponse } from '@steppe/api';
import { isRefusal } from '@steppe/api/internal';
import { fillJob, JOB_WIRE, jobProblems, type JobDocument } from '@steppe/domain';
import { canonicalReadJob, jobWarnings, problemText, supportWarnings, warningText } from '@steppe/domain/internal';
import { errorMessage, type FlagTable } from '@steppe/values';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { clientForRegion } from './job-client.js';
import { JOB_FILE_FLAGS, readJob } from './job-input.js';
import { packLocalArtifacts } from './local-artifacts.js';

const FLAGS = { ...CLIENT_FLAGS, ...JOB_FILE_FLAGS } as const satisfies FlagTable;

/** Both strings are empty for a valid job. */
type Validation = Pick<JobValidateResponse, 'Error' | 'Warnings'> & { readonly DriverConfigValidated?: boolean };

const WITHOUT_AGENT = "Driver configuration not validated since connection to Nomad agent couldn't be established.\n\n";
const NOT_VALIDATED = 'The servers could not validate all driver configuration. Nodes check it when tasks start.\n\n';
/** Valid under any limit: servers configure the range of priorities. */
const ANY_PRIORITY = 50;

export const jobValidate = defineCommand({
  flags: FLAGS,
  takes: '<file, or ->',
  help: 'Checks a job file and prints errors and warnings, including those of the servers. Checks only the file if no agent or no server of the job’s region can be reached.',
  run: async ({ flags, args, io }) => {
    const { job, warnings } = await packLocalArtifacts(await readJob({ flags, args, io }), io);
    let found: Validation;
    try {
      found = await clientForRegion(job, { flags, io }).put('/v1/validate/job', {}, { Job: job });
    } catch (error) {
      if (!isUnreachable(error)) {
        throw new Error(`Error validating job: ${errorMessage(error)}`, { cause: error });
      }
      io.writeOut(WITHOUT_AGENT);
      found = validated(job);
    }
    const allWarnings = withWarnings(warnings, found.Warnings);
    if (allWarnings !== '') io.writeOut(`Job Warnings:\n${allWarnings}\n\n`);
    if (found.Error !== '') {
      io.writeError(`Job validation errors:\n${found.Error.trimEnd()}\n`);
      return 1;
    }
    if (found.DriverConfigValidated === false) io.writeOut(NOT_VALIDATED);
    io.writeOut('Job validation successful\n');
    return 0;
  },
});

/** Whether no server of the job's region has seen the request. */
const isUnreachable = (error: unknown): boolean =>
  error instanceof ConnectionFailed || isRefusal(error, 'REGION_UNKNOWN');

/** Validates a job without servers, so without the limits of the cluster. */
function validated(document: JobDocument): Validation {
  const given = JOB_WIRE.decode(fillJob(document), 'Job');
  const job = canonicalReadJob(given, { priority: ANY_PRIORITY, region: 'global' });
  const problems = jobProblems({ ...job, priority: ANY_PRIORITY }, { maxPriority: ANY_PRIORITY, hasVault: true });
  // Whether memory oversubscription is allowed depends on the cluster.
  const warnings = [...jobWarnings(job, { memoryOversubscription: true }), ...supportWarnings(given, job)];
  return { Error: problems.length === 0 ? '' : problemText(problems), Warnings: warningText(warnings) };
}

/** Combines the warnings for the file with those of the servers, in the format that servers use. */
function withWarnings(own: readonly string[], theirs: string): string {
  if (own.length === 0) return theirs;
  const [, count = '0', items = theirs] = /^(\d+) warnings?:\n\n([^]*)$/.exec(theirs) ?? [];
  const total = own.length + Number(count);
  const lines = [...own.map((warning) => `* ${warning}`), ...(items === '' ? [] : [items])];
  return `${total} warning${total === 1 ? '' : 's'}:\n\n${lines.join('\n')}`;
}
