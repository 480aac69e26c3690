import type { ApiClient, JobRegisterResponse } from '@steppe/api';
import type { FlagTable, FlagValues } from '@steppe/config';
import type { CliIo } from '../shared/cli-io.js';
import { EvalMonitor } from '../eval/eval-monitor.js';

/** Flags of commands that create an evaluation. */
export const MONITOR_FLAGS = {
  detach: { kind: 'bool', usage: 'do not follow the evaluation' },
  verbose: { kind: 'bool', usage: 'show ids in full' },
} as const satisfies FlagTable;

interface Told {
  readonly flags: FlagValues<typeof MONITOR_FLAGS>;
  readonly io: CliIo;
  /** Message if no evaluation is followed. */
  readonly success?: string;
  /** Namespace of the job, if it differs from that of the request. */
  readonly namespace?: string | undefined;
  /** Whether the change begins or continues a deployment, which is followed as well. */
  readonly isDeploying?: boolean;
}

/** Follows the evaluation of a change and its deployment, or only prints its id. @returns the exit code */
export async function tellOfEvaluation(
  client: ApiClient,
  { EvalID }: Pick<JobRegisterResponse, 'EvalID'>,
  { flags, io, success, namespace, isDeploying = false }: Told,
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
