import type { App, JobHealth } from '@steppe/api';
import { useMemo } from 'preact/hooks';
import { all } from '../../data/filter.js';
import type { Live } from '../../data/live-query.js';
import { useLive } from '../../data/use-live.js';
import { NOT_LAUNCHED } from '../overview/job-problems.js';
import { appHealth, healthFinder, type AppHealth } from './app-health.js';

export interface AppRow extends App {
  readonly health: AppHealth;
  readonly service: JobHealth | undefined;
}

const filter = all(NOT_LAUNCHED, '(Type == "service" or ID contains "/")');

/** Watches the apps of a namespace, or of `*`, with their health. @param namespace - `undefined` for none */
export function useApps(namespace: string | undefined): Live<readonly AppRow[]> {
  const scope = { namespace: namespace ?? '' };
  const apps = useLive(namespace === undefined ? undefined : '/v1/steppe/apps', scope);
  const healths = useLive(apps.value?.length ? '/v1/jobs/health' : undefined, { ...scope, filter });
  const hasDomains = apps.value?.some(({ Domains }) => Domains.length > 0) === true;
  const ingress = useLive(hasDomains ? '/v1/steppe/ingress' : undefined, scope);
  return useMemo(() => {
    const find = healthFinder(healths.value);
    const isLoading = apps.value?.length !== 0 && (healths.value ?? healths.problem) === undefined;
    const rows = apps.value?.map((app) => ({
      ...app,
      health: appHealth(app, find, ingress.value),
      service: find(app.Namespace, app.Name),
    }));
    return { ...healths, ...apps, value: isLoading ? undefined : rows };
  }, [apps, healths, ingress]);
}
