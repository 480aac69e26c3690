import type { ApiClient, Deployment, DeploymentUpdateResponse } from '@steppe/api';
import { goQuote, type FlagTable } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, type Command } from '../shared/command.js';
import { inNamespace } from '../shared/in-namespace.js';
import { findDeployment } from './deployment-lookup.js';

/** Flags that select groups whose canaries are promoted. */
export const PROMOTION_FLAGS = {
  ...CLIENT_FLAGS,
  ...MONITOR_FLAGS,
  group: { kind: 'strings', usage: 'promote only this group; may be repeated' },
} as const satisfies FlagTable;

interface Promotion {
  /** Default: all. */
  readonly groups: readonly string[] | undefined;
  /** Describes the deployment in error messages. */
  readonly what?: string;
}

/** Promotes the canaries of a deployment's groups. */
export function promote(
  client: ApiClient,
  deployment: Deployment,
  { groups, what = 'deployment' }: Promotion,
): Promise<DeploymentUpdateResponse> {
  const body = groups === undefined ? { All: true } : { Groups: groups };
  return withErrorPrefix(`Error promoting ${what}: `, () =>
    client.put('/v1/deployment/promote/{id}', keyOf(deployment), { DeploymentID: deployment.ID, ...body }),
  );
}

export const deploymentPromote = defineCommand({
  flags: PROMOTION_FLAGS,
  takes: '<deployment id or prefix>',
  help: 'Promotes the canaries of a deployment, so that the other allocations are updated too.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const deployment = await findDeployment(client, args);
    const written = await promote(client, deployment, { groups: flags.group });
    return reportEvaluation(client, written, { flags, io, namespace: deployment.Namespace, isDeploying: true });
  },
});

export const deploymentPause = defineCommand({
  flags: { ...CLIENT_FLAGS, verbose: { kind: 'bool', usage: 'accepted for compatibility; has no effect' } },
  takes: '<deployment id or prefix>',
  help: 'Pauses a deployment. Until it is resumed, it updates no further allocations.',
  run: async ({ flags, args, io }) => {
    const client = createCommandClient({ flags, io });
    const deployment = await findDeployment(client, args);
    await withErrorPrefix('Error pausing deployment: ', () => setPaused(client, deployment, true));
    io.writeOut(`Deployment ${goQuote(deployment.ID)} paused\n`);
    return 0;
  },
});

export const deploymentResume = changeCommand({
  help: 'Resumes a paused deployment.',
  doing: 'resuming',
  done: 'resumed',
  send: (client, deployment) => setPaused(client, deployment, false),
});

export const deploymentUnblock = changeCommand({
  help: 'Unblocks a multi-region deployment that is waiting for other regions. Has no effect on single-region jobs.',
  doing: 'unblocking',
  done: 'unblocked',
  send: (client, deployment) =>
    client.put('/v1/deployment/unblock/{id}', keyOf(deployment), { DeploymentID: deployment.ID }),
});

export const deploymentFail = changeCommand({
  help: 'Marks a deployment as failed. If one of its groups has auto_revert, the job reverts to its last stable version.',
  doing: 'failing',
  done: 'failed',
  send: (client, deployment) => client.put('/v1/deployment/fail/{id}', keyOf(deployment)),
});

interface Change {
  readonly help: string;
  /** Forms of the verb for the error and the success message. */
  readonly doing: string;
  readonly done: string;
  readonly send: (client: ApiClient, deployment: Deployment) => Promise<DeploymentUpdateResponse>;
}

/** A command that changes a deployment and monitors the resulting evaluation. */
function changeCommand({ help, doing, done, send }: Change): Command {
  return defineCommand({
    flags: { ...CLIENT_FLAGS, ...MONITOR_FLAGS },
    takes: '<deployment id or prefix>',
    help,
    run: async ({ flags, args, io }) => {
      const client = createCommandClient({ flags, io });
      const deployment = await findDeployment(client, args);
      const written = await withErrorPrefix(`Error ${doing} deployment: `, () => send(client, deployment));
      const version = written.RevertedJobVersion ?? undefined;
      const reverted = version === undefined ? '' : `. Auto-reverted to job version ${version}.`;
      io.writeOut(`Deployment ${goQuote(deployment.ID)} ${done}${reverted}\n`);
      if (flags.detach !== true && written.EvalID !== '') io.writeOut('\n');
      return reportEvaluation(client, written, { flags, io, namespace: deployment.Namespace, isDeploying: true });
    },
  });
}

const keyOf = ({ ID, Namespace }: Deployment) => ({ id: ID, ...inNamespace(Namespace) });

const setPaused = (client: ApiClient, deployment: Deployment, Pause: boolean): Promise<DeploymentUpdateResponse> =>
  client.put('/v1/deployment/pause/{id}', keyOf(deployment), { DeploymentID: deployment.ID, Pause });
