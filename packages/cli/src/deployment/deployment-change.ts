import type { ApiClient } from '@steppe/api';
import { goQuote } from '@steppe/domain';
import type { FlagTable } from '@steppe/config';
import type { Command } from '../shared/command.js';
import { CLIENT_FLAGS, clientOf, defineCommand } from '../shared/command.js';
import { explained } from '../shared/error-prefix.js';
import { findDeployment } from './deployment-lookup.js';
import type { DeploymentWire, DeploymentWrittenWire } from './deployment-wire.js';
import { MONITOR_FLAGS, tellOfEvaluation } from '../eval/report-evaluation.js';

/** Flags that select groups whose canaries are promoted. */
export const PROMOTION_FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  group: { kind: 'strings', usage: 'promote only this group; may be repeated' },
} as const satisfies FlagTable;

interface Promotion {
  /** Default: all. */
  readonly groups: readonly string[] | undefined;
  /** The deployment as an error message names it. */
  readonly what?: string;
}

/** Promotes the canaries of a deployment's groups. */
export function promote(
  client: ApiClient,
  deployment: DeploymentWire,
  { groups, what }: Promotion,
): Promise<DeploymentWrittenWire> {
  const body = groups === undefined ? { All: true } : { Groups: groups };
  return change(client, deployment, { operation: 'promote', doing: 'promoting', what, body });
}

export const deploymentPromote = defineCommand({
  flags: PROMOTION_FLAGS,
  takes: '<deployment id or prefix>',
  help: 'Promotes the canaries of a deployment, so that the other allocations are updated too.',
  run: async ({ flags, args, io }) => {
    const client = clientOf({ flags, io });
    const deployment = await findDeployment(client, args);
    const written = await promote(client, deployment, { groups: flags.group });
    return tellOfEvaluation(client, written, { flags, io, namespace: deployment.Namespace, isDeploying: true });
  },
});

export const deploymentPause = defineCommand({
  flags: { ...CLIENT_FLAGS, verbose: { kind: 'bool', usage: 'accepted for compatibility; has no effect' } },
  takes: '<deployment id or prefix>',
  help: 'Pauses a deployment. Until it is resumed, it updates no further allocations.',
  run: async ({ flags, args, io }) => {
    const client = clientOf({ flags, io });
    const deployment = await findDeployment(client, args);
    await change(client, deployment, { operation: 'pause', doing: 'pausing', body: { Pause: true } });
    io.writeOut(`Deployment ${goQuote(deployment.ID)} paused\n`);
    return 0;
  },
});

export const deploymentResume = continuing({
  help: 'Resumes a paused deployment.',
  operation: 'pause',
  doing: 'resuming',
  done: 'resumed',
  body: { Pause: false },
});

export const deploymentUnblock = continuing({
  help: 'Lets a deployment go on that waits for other regions. Has no effect on jobs of a single region.',
  operation: 'unblock',
  doing: 'unblocking',
  done: 'unblocked',
});

export const deploymentFail = continuing({
  help: 'Marks a deployment as failed. If one of its groups has auto_revert, the last stable version of the job is registered again.',
  operation: 'fail',
  doing: 'failing',
  done: 'failed',
});

interface Change {
  /** Last part of the route. */
  readonly operation: 'promote' | 'pause' | 'unblock' | 'fail';
  /** The change as an error message names it. */
  readonly doing: string;
  readonly what?: string | undefined;
  readonly body?: object;
}

/** A command that changes a deployment, and then follows what the servers do about it. */
function continuing({ help, done, ...asked }: Change & { readonly help: string; readonly done: string }): Command {
  return defineCommand({
    flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
    takes: '<deployment id or prefix>',
    help,
    run: async ({ flags, args, io }) => {
      const client = clientOf({ flags, io });
      const deployment = await findDeployment(client, args);
      const written = await change(client, deployment, asked);
      const version = written.RevertedJobVersion ?? undefined;
      const reverted = version === undefined ? '' : `. Auto-reverted to job version ${version}.`;
      io.writeOut(`Deployment ${goQuote(deployment.ID)} ${done}${reverted}\n`);
      if (flags.detach !== true && written.EvalID !== '') io.writeOut('\n');
      return tellOfEvaluation(client, written, { flags, io, namespace: deployment.Namespace, isDeploying: true });
    },
  });
}

const change = (
  client: ApiClient,
  { ID, Namespace }: DeploymentWire,
  { operation, doing, what = 'deployment', body = {} }: Change,
): Promise<DeploymentWrittenWire> =>
  explained(
    `Error ${doing} ${what}: `,
    async () =>
      (await client.put(
        `/v1/deployment/${operation}/${ID}`,
        { namespace: Namespace },
        { DeploymentID: ID, ...body },
      )) as DeploymentWrittenWire,
  );
