import type { ApiClient, IngressStatus } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { domainsInTags, INGRESS_JOB } from '@steppe/domain/internal';
import { INGRESS, servedBy } from '../ingress/ingress-settings.js';

/** Servers of 0.4.0 and earlier have no status of the ingress, so its job and the tags of services stand in. */
export async function readIngressOfJobs(
  client: ApiClient,
  options: { readonly signal?: AbortSignal },
): Promise<Pick<IngressStatus, 'Address' | 'Domains'> & { readonly Namespaces: readonly string[] | undefined }> {
  const all = { namespace: '*', stale: true };
  const [services, Namespaces, instances] = await Promise.all([
    unlessDenied(client.get('/v1/services', all, options)),
    unlessDenied(unlessMissing(client.get('/v1/job/{id}', { ...all, ...INGRESS_JOB }, options)).then(servedBy)),
    unlessDenied(
      unlessMissing(client.get('/v1/service/{path}', { ...all, path: INGRESS, namespace: INGRESS }, options)),
    ),
  ]);
  const Domains = (services ?? []).flatMap(({ Namespace, Services }) =>
    (Services ?? []).flatMap(({ ServiceName: App, Tags }) =>
      domainsInTags(Tags ?? []).map((Name) => ({ Name, Namespace, App, Taken: false })),
    ),
  );
  return { Address: instances?.[0]?.Address ?? '', Domains, Namespaces };
}
