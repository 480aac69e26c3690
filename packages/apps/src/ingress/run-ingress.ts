import type { ApiClient, Job } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { INGRESS_JOB } from '@steppe/domain/internal';
import { isDeepStrictEqual } from 'node:util';
import { namespacePolicyOf } from '#ingress';
import { INGRESS, ingressSettingsOf, servedBy, type NewSettings } from '#ingress-job';
import { registerJob, requireRoom } from '../apply/register-job.js';
import { applyJobPolicy, unlessWithoutAcl } from '../built-in/built-in-job.js';
import { ingressJob, policyText, type IngressPlacement } from './ingress-job.js';
import type { IngressSession } from './ingress-session.js';

/** Writes the ACL policy and the job of the ingress, and resolves with whether the change has succeeded. */
export async function runIngress(
  { client, follow }: IngressSession,
  earlier: Job | undefined,
  settings: NewSettings,
  placement: IngressPlacement,
): Promise<boolean> {
  const autoRevert = placement.autoRevert && (await isSafeToRevert(client, settings));
  const job = ingressJob(settings, { ...placement, autoRevert });
  await requireRoom(client, job.Job);
  await applyJobPolicy(client, INGRESS, policyText(settings.namespaces));
  const { EvalID } = await registerJob(client, job, earlier?.JobModifyIndex ?? 0);
  return follow(EvalID, 'run');
}

/**
 * Stops the ingress. Its ACL policy is deleted first, so that no permission outlasts a failure. The volume and the
 * certificates stay.
 */
export async function stopIngress({ client, follow }: IngressSession, job: Job | undefined): Promise<void> {
  await unlessWithoutAcl(client.delete('/v1/acl/policy/{name}', { name: INGRESS }));
  if (job !== undefined) await follow((await client.delete('/v1/job/{id}', INGRESS_JOB)).EvalID, 'stop');
}

/**
 * Whether a failed change may be rolled back. A rollback must not bring back a namespace, a grant or trust that was
 * removed. Nor may it bring back a canary, for which the ports would be taken.
 */
async function isSafeToRevert(
  client: ApiClient,
  { namespaces, grants = [], terms = [] }: NewSettings,
): Promise<boolean> {
  const versions = (await unlessMissing(client.get('/v1/job/{id}/versions', INGRESS_JOB)))?.Versions ?? [];
  // The newest version may still become stable.
  const targets = [versions[0], versions.find(({ Stable, Stop }) => Stable && !Stop)];
  return targets.every((job) => {
    const old = ingressSettingsOf(job);
    return (
      servedBy(job).every((name) => namespaces.includes(name)) &&
      (old?.grants ?? []).every((grant) => grants.some((each) => isDeepStrictEqual(each, grant))) &&
      (old?.terms ?? []).every(({ namespace, trust = [] }) =>
        trust.every((each) => namespacePolicyOf(terms, namespace).trust.includes(each)),
      ) &&
      !job?.TaskGroups?.[0]?.Update?.Canary
    );
  });
}
