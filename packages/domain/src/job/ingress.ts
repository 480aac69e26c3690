/** The job of `steppe ingress`. Its namespace identifies it, because any job can copy an ID or metadata. */
export const INGRESS_JOB = { id: 'steppe-ingress', namespace: 'steppe-ingress' } as const;

export const isIngress = (namespace: string, jobId: string): boolean =>
  namespace === INGRESS_JOB.namespace && jobId === INGRESS_JOB.id;

/** The key in the meta of that job whose value is its settings, as JSON. */
export const INGRESS_META = 'steppe_ingress';

/** Whether `steppe deploy` has written the tag of a service, to route the domains of an app. */
export const isRouteTag = (tag: string): boolean =>
  /^traefik\.http\.(?:routers|middlewares|services)\.steppe_/.test(tag);

/** The host names in the rules among Traefik's tags. */
export function hostsInTags(tags: readonly string[]): readonly string[] {
  const matches = tags
    .filter((tag) => tag.startsWith('traefik.'))
    .flatMap((tag) => [...tag.matchAll(/Host(?:SNI)?\([`"]([a-z\d.-]{1,253})[`"]\)/gi)]);
  const hosts = matches.map(([, host = '']) => host.toLowerCase().replace(/\.$/, ''));
  // Traefik ignores a final dot, so a name with two would be a second spelling of another's domain.
  return [...new Set(hosts)].filter((host) => !host.split('.').includes(''));
}

export const domainsInTags = (tags: readonly string[]): readonly string[] => hostsInTags(tags.filter(isRouteTag));
