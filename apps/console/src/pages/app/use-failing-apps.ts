import type { FailingApp, IngressStatus } from '@steppe/api';
import { client } from '../../data/client.js';
import { usePolled } from '../../parts/usage/use-polled.js';

const PAUSE_MS = 10_000;
const NONE: readonly FailingApp[] = [];

/** Polls the apps whose visitors get errors. Returns `undefined` while the ingress should know them, but has not told. */
export function useFailingApps(
  namespace: string,
  ingress: IngressStatus | undefined,
): readonly FailingApp[] | undefined {
  const id = ingress?.Counters?.AllocID ?? '';
  const key = `${id}/${namespace}`;
  const read = async (
    signal: AbortSignal,
  ): Promise<{ readonly key: string; readonly apps: readonly FailingApp[] }> => ({
    key,
    apps: await client.get('/v1/steppe/client/ingress/{id}/failing-apps', { id, namespace }, { signal }),
  });
  const { value, error } = usePolled(id === '' ? undefined : key, read, PAUSE_MS);
  if (id === '') return NONE;
  return error === undefined && value?.key === key ? value.apps : undefined;
}
