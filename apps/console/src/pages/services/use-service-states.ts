import { useRef } from 'preact/hooks';
import { client } from '../../data/client.js';
import { useEach } from '../../data/use-each.js';
import { serviceLink } from '../../parts/service-link.js';
import { readChecks } from './read-checks.js';
import { serviceHealthOf, type InstanceHealth, type ServiceHealth } from './service-health.js';

export interface ServiceKey {
  readonly ServiceName: string;
  readonly Namespace: string;
}

/** What a list shows about a service. */
interface ServiceState {
  readonly health: ServiceHealth;
  /** The number of instances, with a plus if there are more. */
  readonly instances: string;
  readonly jobs: readonly string[];
}

const MAX_COUNTED = 100;
/** Only nodes know the results of checks, so each instance costs a request. */
const MAX_SAMPLED = 20;
/** The average time between the requests of a whole page is at least this. */
const REQUEST_MS = 100;

const UNKNOWN: ServiceState = { health: { status: 'unknown', tone: 'warning', reason: '' }, instances: '', jobs: [] };

export const linkOf = ({ ServiceName, Namespace }: ServiceKey): string => serviceLink(ServiceName, Namespace);

async function readState(
  { ServiceName: path, Namespace: namespace }: ServiceKey,
  signal: AbortSignal,
): Promise<readonly [state: ServiceState, requests: number]> {
  const asked = { path, namespace, healthy: false, per_page: MAX_COUNTED };
  const { value: all, nextToken } = await client.page('/v1/service/{path}', asked, { signal });
  const sample: InstanceHealth[] = [];
  for (const { AllocID } of all.slice(0, MAX_SAMPLED)) sample.push((await readChecks(AllocID, path, signal)).health);
  const state = {
    health: serviceHealthOf(sample, all.length > sample.length),
    instances: `${all.length}${nextToken === undefined ? '' : '+'}`,
    jobs: [...new Set(all.map(({ JobID }) => JobID))],
  };
  return [state, sample.length + 1];
}

/** Follows a page of services. The more instances they have, the less often they are read. @returns states by `linkOf` */
export function useServiceStates(services: readonly ServiceKey[]): ReadonlyMap<string, ServiceState | undefined> {
  const byLink = new Map(services.map((service) => [linkOf(service), service]));
  const dueTimes = useRef(new Map<string, number>());
  return useEach([...byLink.keys()], async (link, signal) => {
    const service = byLink.get(link);
    if (service === undefined || performance.now() < (dueTimes.current.get(link) ?? 0)) return undefined;
    const [state, requests] = await readState(service, signal).catch(() => [UNKNOWN, 1] as const);
    if (!signal.aborted) dueTimes.current.set(link, performance.now() + requests * services.length * REQUEST_MS);
    return state;
  });
}
