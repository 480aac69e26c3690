import type { ApiClient, Job } from '@steppe/api';
import { isRefusal, unlessMissing } from '@steppe/api/internal';
import {
  INGRESS,
  INGRESS_JOB,
  ingressSettingsOf,
  ingressText,
  policyText,
  registerJob,
  requireRoom,
  servedBy,
  type IngressPlacement,
  type IngressSettings,
} from '@steppe/apps/internal';
import { termsOf } from '@steppe/domain/internal';
import { goQuote, type FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { isDeepStrictEqual } from 'node:util';
import { MONITOR_FLAGS, reportEvaluation } from '../eval/report-evaluation.js';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, connectionOf, createCommandClient, UsageError } from '../shared/command.js';
import { grantedNamespaces, readGrants, readPlace, requireOwnSettings } from './stored-ingress.js';

export const COMMON_FLAGS = { ...CLIENT_FLAGS, ...MONITOR_FLAGS } as const;

export interface Context {
  readonly flags: FlagValues<typeof COMMON_FLAGS>;
  readonly io: CliIo;
}

export interface Ingress {
  /** For the namespace of the ingress. */
  readonly client: ApiClient;
  /** The one that the command is about. */
  readonly namespace: string;
  readonly job: Job | undefined;
  /** Whether the job or the policy names the namespace. */
  readonly isEnabled: boolean;
  /** Whether both do. */
  readonly isServed: boolean;
  /** The other namespaces that it serves. */
  readonly others: string[];
}

export async function openIngress({ flags, io }: Context): Promise<Ingress> {
  const namespace = connectionOf({ flags, io }).namespace || 'default';
  if (namespace === '*') throw new UsageError('Name one namespace with -namespace');
  const client = createCommandClient({ flags: { ...flags, namespace: INGRESS }, io });
  const [job, grants] = await withErrorPrefix('Error reading the ingress, which needs a management token: ', () =>
    Promise.all([unlessMissing(client.get('/v1/job/{id}', INGRESS_JOB)), readGrants(client)]),
  );
  const others = [...new Set(grantedNamespaces(job, grants))].filter((each) => each !== namespace);
  const dropped = servedBy(job).filter((each) => each !== namespace && !others.includes(each));
  if (dropped.length > 0)
    io.writeError(
      `Warning: leaving out the namespaces ${dropped.map(goQuote).join(', ')}, which the job of the ingress lists but its policy does not allow. \`steppe ingress enable -namespace=NAME\` adds one.\n`,
    );
  return {
    client,
    namespace,
    job,
    others,
    isServed: grantedNamespaces(job, grants).includes(namespace),
    isEnabled: [...servedBy(job), ...grants].includes(namespace),
  };
}

export const proxyMemoryOf = (job: Job | undefined): number =>
  job?.TaskGroups?.[0]?.Tasks?.[0]?.Resources?.MemoryMB ?? 256;

/** Changes whom it serves, and leaves the rest as it is. */
export async function changePolicy(
  ingress: Ingress,
  changes: Partial<IngressSettings>,
  context: Context,
): Promise<number> {
  const { client, job } = ingress;
  const { volume } = await readPlace(client, job);
  const settings = requireOwnSettings(job, volume?.Name);
  if (settings === undefined || volume === undefined)
    throw new Error('The ingress has no volume. Run `steppe ingress enable` first.');
  const placement = {
    nodeId: volume.NodeID,
    volume: volume.Name,
    memory: proxyMemoryOf(job),
    autoRevert: true,
    hasCanary: false,
  };
  return runIngress(ingress, { ...settings, ...changes }, placement, context);
}

export async function runIngress(
  { client, job }: Ingress,
  settings: IngressSettings,
  placement: IngressPlacement,
  context: Context,
): Promise<number> {
  const text = ingressText(settings, {
    ...placement,
    autoRevert: placement.autoRevert && (await isSafeToRevert(client, settings)),
  });
  await requireRoom(client, text);
  const policy = {
    Name: INGRESS,
    Rules: policyText(settings.namespaces, settings.controller !== undefined),
    JobACL: { Namespace: INGRESS, JobID: INGRESS },
  };
  await withErrorPrefix('Error applying the policy: ', () =>
    unlessWithoutAcl(client.put('/v1/acl/policy/{name}', { name: INGRESS }, policy)),
  );
  const code = await reportEvaluation(client, await registerJob(client, text, job?.JobModifyIndex ?? 0), {
    ...context,
    isDeploying: true,
  });
  // Otherwise the output could end with the success of a rollback.
  if (code !== 0) context.io.writeError('\nThe change of the ingress has not succeeded.\n');
  return code;
}

/** A rollback must not bring back a namespace, a grant or trust that was removed, nor a canary, for which the ports are taken. */
async function isSafeToRevert(
  client: ApiClient,
  { namespaces, grants = [], terms = [] }: IngressSettings,
): Promise<boolean> {
  const versions = (await unlessMissing(client.get('/v1/job/{id}/versions', INGRESS_JOB)))?.Versions ?? [];
  // The newest version may still become stable.
  const targets = [versions[0], versions.find(({ Stable, Stop }) => Stable && !Stop)];
  return (
    targets.flatMap(servedBy).every((name) => namespaces.includes(name)) &&
    targets
      .flatMap((job) => ingressSettingsOf(job)?.grants ?? [])
      .every((old) => grants.some((each) => isDeepStrictEqual(each, old))) &&
    targets
      .flatMap((job) => ingressSettingsOf(job)?.terms ?? [])
      .every(({ namespace, trust = [] }) => trust.every((each) => termsOf(terms, namespace).trust.includes(each))) &&
    targets.every((job) => !job?.TaskGroups?.[0]?.Update?.Canary)
  );
}

export const unlessWithoutAcl = (request: Promise<unknown>): Promise<unknown> =>
  request.catch((error: unknown) => {
    if (!isRefusal(error, 'ACL_DISABLED')) throw error;
  });
