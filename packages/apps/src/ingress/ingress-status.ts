import type { ApiClient, IngressStatus } from '@steppe/api';
import { unlessMissing } from '@steppe/api/internal';
import { readIngressOfJobs } from '../earlier/ingress-of-jobs.js';

export interface IngressView extends Omit<IngressStatus, 'Namespaces'> {
  /** `undefined` if the token cannot find out. */
  readonly Namespaces: readonly string[] | undefined;
  /** Whether the servers can supply a controller. */
  readonly supportsController: boolean;
  /** The domains that the servers would give to a second app. */
  readonly unchecked: IngressStatus['Domains'];
}

/** The ingress and the domains of apps, in all namespaces that the token can read, or only in the given one if the servers record them. */
export async function readIngress(
  client: ApiClient,
  { namespace = '*', ...options }: { readonly namespace?: string; readonly signal?: AbortSignal } = {},
): Promise<IngressView> {
  const status = await unlessMissing(client.get('/v1/steppe/ingress', { namespace, stale: true }, options));
  if (status !== undefined) return { ...status, supportsController: true, unchecked: [] };
  const found = await readIngressOfJobs(client, options);
  return { ...found, HasController: false, supportsController: false, unchecked: found.Domains };
}
