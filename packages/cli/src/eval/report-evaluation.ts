import type { ApiClient, JobRegisterResponse } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { EvalMonitor } from './eval-monitor.js';

/** Flags of commands that create an evaluation. */
export const MONITOR_FLAGS = {
  detach: { kind: 'bool', usage: 'do not monitor the evaluation' },
  verbose: { kind: 'bool', usage: 'show IDs in full' },
} as const satisfies FlagTable;

interface ReportOptions {
  readonly flags: FlagValues<typeof MONITOR_FLAGS>;
  readonly io: CliIo;
  /** Printed if no evaluation is monitored. */
  readonly success?: string;
  /** Namespace of the job, if it differs from that of the request. */
  readonly namespace?: string | undefined;
  /** Whether the change starts or resumes a deployment, which is monitored too. */
  readonly isDeploying?: boolean;
}

/** Monitors the evaluation of a change and its deployment, or with `-detach` prints its ID. @returns the exit code */
export async function reportEvaluation(
  client: ApiClient,
  { EvalID }: Pick<JobRegisterResponse, 'EvalID'>,
  { flags, io, success, namespace, isDeploying = false }: ReportOptions,
): Promise<number> {
  if (flags.detach === true || EvalID === '') {
    if (success !== undefined) io.writeOut(`${success}\n`);
    if (EvalID !== '') io.writeOut(`Evaluation ID: ${EvalID}\n`);
    return 0;
  }
  return new EvalMonitor(client, io, {
    isVerbose: flags.verbose === true,
    namespace,
    withDeployment: isDeploying,
  }).follow(EvalID);
}
