import { UnexpectedResponse, type App, type IngressStatus } from '@steppe/api';
import { describeTraffic } from '@steppe/api/internal';
import { client } from '../../data/client.js';
import { usePolled } from '../../parts/usage/use-polled.js';

const PAUSE_MS = 5_000;

/** Describes the recent requests of an app. Returns `undefined` if the ingress logs none. */
export function useTraffic({ Name, Namespace }: App, ingress: IngressStatus | undefined): string | undefined {
  const { Enabled = false, AllocID: id = '' } = ingress?.RequestLog ?? {};
  const key = `${id}/${Namespace}/${Name}`;
  const read = async (signal: AbortSignal): Promise<{ readonly key: string; readonly text: string }> => {
    const target = { id, app: Name, namespace: Namespace };
    const traffic = await client.get('/v1/steppe/client/ingress/{id}/traffic/{app}', target, { signal });
    return { key, text: describeTraffic(traffic) };
  };
  const { value, error } = usePolled(id === '' ? undefined : key, read, PAUSE_MS);
  if (!Enabled || (error instanceof UnexpectedResponse && error.code === 'REQUEST_LOG_APP_UNKNOWN')) return undefined;
  if (id === '' || error !== undefined) return 'unknown';
  return value?.key === key ? value.text : undefined;
}
