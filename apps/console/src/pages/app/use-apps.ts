import type { App, JobHealth } from '@steppe/api';
import { useMemo } from 'preact/hooks';
import { all } from '../../data/filter.js';
import type { Live } from '../../data/live-query.js';
import { useLive } from '../../data/use-live.js';
import { NOT_LAUNCHED } from '../overview/job-problems.js';
import { appHealth, healthFinder, type AppHealth } from './app-health.js';
import { useFailingApps } from './use-failing-apps.js';

export interface AppRow extends App {
  readonly health: AppHealth;
  readonly service: JobHealth | undefined;
}

const UNSURE: AppHealth = { status: 'unknown', reason: 'It is not known whether the ingress serves it', causes: [] };
const filter = all(NOT_LAUNCHED, '(Type == "service" or ID contains "/")');

/** Watches the apps of a namespace, or of `*`, with their health. @param namespace - `undefined` for none */
export function useApps(namespace: string | undefined): Live<readonly AppRow[]> {
  const scope = { namespace: namespace ?? '' };
  const apps = useLive(namespace === undefined ? undefined : '/v1/steppe/apps', { ...scope, brief: true });
  const healths = useLive(apps.value?.length ? '/v1/jobs/health' : undefined, { ...scope, filter });
  const ingress = useLive(apps.value?.length ? '/v1/steppe/ingress' : undefined, scope);
  const failing = useFailingApps(scope.namespace, ingress.value);
  return useMemo(() => {
    const find = healthFinder(healths.value);
    const isLoading =
      apps.value?.length !== 0 && [healths, ingress].some(({ value, problem }) => (value ?? problem) === undefined);
    // A brief list has no domains, because any team could fill it with them. Those of the ingress have a limit.
    const domains = new Map<string, string[]>();
    for (const { Namespace, App: name, Name } of ingress.value?.Domains ?? [])
      domains.set(`${Namespace}/${name}`, [...(domains.get(`${Namespace}/${name}`) ?? []), Name]);
    const rows = apps.value?.map((brief) => {
      const app = { ...brief, Domains: domains.get(`${brief.Namespace}/${brief.Name}`) ?? [] };
      const health = appHealth(app, find, ingress.value, failing);
      const isUnsure = health.status === 'healthy' && ingress.value === undefined;
      return { ...app, health: isUnsure ? UNSURE : health, service: find(app.Namespace, app.Name) };
    });
    return { ...healths, ...apps, value: isLoading ? undefined : rows };
  }, [apps, healths, ingress, failing]);
}
