import type { ApiClient, IngressStatus } from '@steppe/api';
import { unlessDenied, unlessMissing } from '@steppe/api/internal';
import { domainsInTags } from '@steppe/domain/internal';
import { INGRESS, INGRESS_JOB, servedBy } from './ingress-settings.js';

export interface IngressView extends Omit<IngressStatus, 'Namespaces'> {
  /** `undefined` if the token cannot find out. */
  readonly Namespaces: readonly string[] | undefined;
  /** Whether the servers know the owners of domains, and can supply a controller. */
  readonly isRecorded: boolean;
}

/** The ingress and the domains of apps, in all namespaces that the token can read, or only in the given one if the servers record them. */
export async function readIngress(
  client: ApiClient,
  { namespace = '*', ...options }: { readonly namespace?: string; readonly signal?: AbortSignal } = {},
): Promise<IngressView> {
  const all = { namespace: '*', stale: true };
  const status = await unlessMissing(client.get('/v1/steppe/ingress', { ...all, namespace }, options));
  if (status !== undefined) return { ...status, isRecorded: true };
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
  return { Address: instances?.[0]?.Address ?? '', Domains, HasController: false, Namespaces, isRecorded: false };
}
