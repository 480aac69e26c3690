import type { JobRegisterResponse } from '@steppe/api';
import type { CliIo } from '../shared/cli-io.js';

/** Prints the warnings of the servers about a job. */
export function printWarnings({ Warnings }: Pick<JobRegisterResponse, 'Warnings'>, io: CliIo): void {
  if (Warnings !== '') io.writeOut(`Job Warnings:\n${Warnings}\n\n`);
}
