// This module reads an app's requests from the log of the ingress.
import { UnexpectedResponse, type ApiClient, type AppRequests, type AppTraffic, type IngressStatus } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { withDeadline } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { appError } from '../errors.js';
import { readIngress } from '../ingress/ingress-status.js';
import { requireKnown, type AppState } from '../record/app-state.js';

const TRAFFIC_TIMEOUT_MS = 10_000;
const NOT_RUNNING = 'the ingress is not running';

/**
 * Reads an app's traffic figures, or the reason why they are unknown. Both are empty if the ingress has no request log,
 * or no route to the app.
 */
export async function readTraffic(
  client: ApiClient,
  { RequestLog }: IngressStatus,
  { name }: AppState,
): Promise<{ readonly Traffic: AppTraffic | null; readonly TrafficProblem: string }> {
  if (RequestLog?.Enabled !== true) return { Traffic: null, TrafficProblem: '' };
  if (RequestLog.AllocID === '') return { Traffic: null, TrafficProblem: NOT_RUNNING };
  try {
    const target = { id: RequestLog.AllocID, app: name };
    const Traffic = await withDeadline({ clock: new SystemClock(), timeoutMs: TRAFFIC_TIMEOUT_MS }, (signal) =>
      client.get('/v1/steppe/client/ingress/{id}/traffic/{app}', target, { signal }),
    );
    return { Traffic, TrafficProblem: '' };
  } catch (error) {
    const isUnrouted = error instanceof UnexpectedResponse && error.code === 'REQUEST_LOG_APP_UNKNOWN';
    return { Traffic: null, TrafficProblem: isUnrouted ? '' : oneLine(errorMessage(error)) };
  }
}

/**
 * Reads a page of an app's requests. Each call looks up the ingress again, because its allocation can be replaced.
 * @throws APP_NOT_FOUND, or APP_REFUSED if there is no request log
 */
export async function readRequests(
  client: ApiClient,
  app: AppState,
  range: { readonly after?: string; readonly limit?: number },
  options: { readonly signal: AbortSignal },
): Promise<AppRequests> {
  requireKnown(app);
  const { name, namespace } = app;
  const { RequestLog } = await readIngress(client, { namespace, ...options });
  const remedy = `with a management token, run \`steppe ingress enable -namespace=${namespace} -request-log\``;
  if (RequestLog?.Enabled !== true)
    throw appError('APP_REFUSED', `the ingress logs no requests of this namespace; ${remedy}`);
  const id = RequestLog.AllocID;
  if (id === '') throw new Error(NOT_RUNNING);
  return client.get('/v1/steppe/client/ingress/{id}/requests/{app}', { id, app: name, ...range }, options);
}
