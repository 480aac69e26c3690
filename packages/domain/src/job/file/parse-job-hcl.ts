import type { SourcePosition } from '@steppe/hcl';
import { SteppeError } from '@steppe/values';
import { JOB_WIRE, type Job } from '../job.js';
import { parseJobFile } from './parse-job-file.js';

const BEGINNING: SourcePosition = { line: 1, column: 1 };

/**
 * Parses a job as {@link parseJobFile} does. The result is not canonical.
 * @throws HCL_SYNTAX with the position of the first error
 */
export function parseJobHcl(source: string): Job {
  const { job, error, diagnostics } = parseJobFile(source);
  if (job !== undefined) return JOB_WIRE.decode(job, 'Job');
  const range = diagnostics[0]?.range;
  const at = range === undefined ? BEGINNING : range.source.position(range.start);
  throw new SteppeError({ code: 'HCL_SYNTAX', at, problem: error }, error);
}
