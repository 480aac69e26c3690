import type { CliIo } from '../shared/cli-io.js';
import type { JobWrittenWire } from './job-wire.js';

/** Prints the warnings of the servers about a job. */
export function warn({ Warnings }: Pick<JobWrittenWire, 'Warnings'>, io: CliIo): void {
  if (Warnings !== '') io.writeOut(`Job Warnings:\n${Warnings}\n\n`);
}
