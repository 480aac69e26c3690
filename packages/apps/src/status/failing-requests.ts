// This module asks the ingress whether the visitors of apps get errors.
import type { ApiClient, FailingApp, IngressStatus, RequestOptions } from '@steppe/api';
import { describeFailures } from '@steppe/domain/apps/internal';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import type { AppHealth } from './app-health.js';

const TIMEOUT_MS = 10_000;

/** The apps whose visitors get errors, or the reason why the ingress cannot tell. */
export type FailingApps = readonly FailingApp[] | string;

export const UNCOUNTED =
  'the ingress does not count failed requests, because an earlier version of Steppe has set it up';

/** The list is empty if the ingress does not run or has no counters, which its status shows. */
export async function listFailingApps(
  client: ApiClient,
  { Counters }: IngressStatus,
  { namespace, ...options }: RequestOptions & { readonly namespace: string },
): Promise<readonly FailingApp[]> {
  const id = Counters?.AllocID ?? '';
  return id === '' ? [] : client.get('/v1/steppe/client/ingress/{id}/failing-apps', { id, namespace }, options);
}

export const askFailingApps = (client: ApiClient, ingress: IngressStatus, namespace: string): Promise<FailingApps> =>
  withDeadline({ clock: new SystemClock(), timeoutMs: TIMEOUT_MS }, (signal) =>
    listFailingApps(client, ingress, { namespace, signal }),
  ).catch((error: unknown) => oneLine(errorMessage(error)));

/** Adds failing requests to the health of an app. One with domains is healthy only if the ingress could be asked. */
export function withFailingRequests<
  App extends AppHealth & { readonly Name: string; readonly Namespace: string; readonly Domains: readonly string[] },
>(app: App, failing: FailingApps): App {
  const lowered = (Health: string, Message: string): App => ({
    ...app,
    Health: app.Health === 'healthy' || app.Health === 'unknown' ? Health : app.Health,
    Problems: [...app.Problems, { Kind: 'requests', Message }],
  });
  if (app.Health === 'stopped') return app;
  if (typeof failing === 'string')
    return app.Domains.length === 0 ? app : lowered('unknown', `It is not known whether its requests fail: ${failing}`);
  const own = failing.find((each) => each.Namespace === app.Namespace && each.App === app.Name);
  return own === undefined ? app : lowered('degraded', describeFailures(own));
}
