import type { ApiClient, IngressStatus } from '@steppe/api';

/** The ingress and the domains of apps, in the given namespace or in all that the token can read. */
export const readIngress = (
  client: ApiClient,
  { namespace = '*', ...options }: { readonly namespace?: string; readonly signal?: AbortSignal } = {},
): Promise<IngressStatus> => client.get('/v1/steppe/ingress', { namespace, stale: true }, options);
