import { errorMessage, isSteppeError } from '@steppe/values';
import { checkOptions } from '@steppe/values/internal';
import { canonicalReadJob } from '../canonical-job.js';
import { jobProblems } from '../checks/job-problems.js';
import { deliveryProblems, scalingProblem } from '../checks/registration.js';
import { jobWarnings } from '../checks/warnings.js';
import { fillJob } from '../document/fill-job.js';
import { jobSizeProblem } from '../document/job-size.js';
import { readJobDocument } from '../document/read-job-document.js';
import type { JobFileOptions } from '../file/parse-job-file.js';
import { JOB_WIRE, type Job } from '../job.js';
import { supportWarnings } from '../support-warnings.js';
import { findingAt, type JobFinding } from './job-finding.js';
import { JsonPositions, partNamedIn } from './job-positions.js';
import { readJobSource, type ReadSource } from './read-job-source.js';
import { singleProblems } from './single-problems.js';

/** How to read the job, and the settings of the server that it is for. The defaults are those of a server. */
export interface CheckJobOptions extends Pick<JobFileOptions, 'variables' | 'functions'> {
  /** The `file` of findings. Default: `input`. */
  readonly name?: string;
  /** `server.job_default_priority`. Default: 50. */
  readonly defaultPriority?: number;
  /** `server.job_max_priority`. Default: 100. */
  readonly maxPriority?: number;
  /** `server.job_max_count`, or 0 for no limit. Default: 50,000. */
  readonly maxCount?: number;
  /** Whether tasks can get Vault tokens. Default: no. */
  readonly hasVault?: boolean;
  /** Whether memory oversubscription is enabled. Default: no. */
  readonly memoryOversubscription?: boolean;
}

export interface CheckedJob {
  /** The job with its defaults, also if it breaks rules; `undefined` if the source cannot be read as a job. */
  readonly job: Job | undefined;
  /** Empty for a valid job. */
  readonly errors: readonly JobFinding[];
  readonly warnings: readonly JobFinding[];
}

/**
 * Checks a job as a server does, except for the rules that need the state of a cluster. No source makes it throw.
 * @param source - a job file in HCL or JSON, as text or as bytes in UTF-8 or UTF-16; or the object of such JSON
 * @throws TypeError for an unknown or invalid option
 */
export function checkJob(source: string | Uint8Array | object, options: CheckJobOptions = {}): CheckedJob {
  checkOptions('checkJob', options, {
    name: 'string',
    defaultPriority: 'number',
    maxPriority: 'number',
    maxCount: 'number',
    hasVault: 'boolean',
    memoryOversubscription: 'boolean',
    variables: 'object',
    functions: 'object',
  });
  const { name = 'input' } = options;
  let read: ReadSource | undefined;
  try {
    read = readJobSource(source, { ...options, name });
    const { errors, warnings } = read;
    return errors.length > 0 ? { job: undefined, errors, warnings } : validate(read, name, options);
  } catch (error) {
    const path = isSteppeError(error, 'FIELD_INVALID') && 'path' in error.detail ? String(error.detail.path) : '';
    const positions = read?.positions;
    const at = positions instanceof JsonPositions ? positions.ofPath(path) : positions?.ofPart({});
    return { job: undefined, errors: [findingAt(errorMessage(error), name, at)], warnings: read?.warnings ?? [] };
  }
}

function validate({ json, warnings, positions }: ReadSource, name: string, options: CheckJobOptions): CheckedJob {
  const { defaultPriority = 50, maxPriority = 100, maxCount = 50_000 } = options;
  const { hasVault = false, memoryOversubscription = false } = options;
  const tooLarge = jobSizeProblem(json);
  if (tooLarge !== undefined) return { job: undefined, errors: [{ message: tooLarge }], warnings };
  const given = JOB_WIRE.decode(fillJob(readJobDocument(json)), 'Job');
  const job = canonicalReadJob(given, { priority: defaultPriority, region: 'global' });
  const placed = (texts: readonly (string | undefined)[]): readonly JobFinding[] =>
    texts
      .flatMap((text) => (text === undefined ? [] : singleProblems(text)))
      .map((message) => findingAt(message, name, positions?.ofPart(partNamedIn(message, job))));
  return {
    job,
    errors: placed([
      ...jobProblems(job, { maxPriority, maxCount, hasVault }),
      ...deliveryProblems(job),
      scalingProblem(job),
    ]),
    warnings: [
      ...warnings,
      ...placed([...jobWarnings(job, { memoryOversubscription }), ...supportWarnings(given, job)]),
    ],
  };
}
