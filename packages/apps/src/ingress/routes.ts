// The tags from which Traefik routes the domains of an app.
import type { ApiClient } from '@steppe/api';

const ENABLE = 'traefik.enable=true';
const OWN = /^traefik\.http\.(?:routers|middlewares)\.steppe_/;
/** A new instance is registered before it listens. Traefik repeats only requests that it could not deliver. */
const ATTEMPTS = 20;

export interface Route {
  readonly namespace: string;
  /** The name of the app and of its service. */
  readonly name: string;
  readonly domains: readonly string[];
}

export function routeTags({ namespace, name, domains }: Route): readonly string[] {
  if (domains.length === 0) return [];
  const id = `steppe_${namespace}_${name}`;
  return [
    ENABLE,
    `traefik.http.routers.${id}.rule=${domains.map((domain) => `Host(\`${domain}\`)`).join(' || ')}`,
    `traefik.http.routers.${id}.middlewares=${id}`,
    `traefik.http.middlewares.${id}.retry.attempts=${ATTEMPTS}`,
  ];
}

/** The tags that the user has set. */
export function withoutRouteTags(tags: readonly string[]): readonly string[] {
  const first = tags.findIndex((tag) => OWN.test(tag));
  return tags.filter((tag, at) => !OWN.test(tag) && !(at === first - 1 && tag === ENABLE));
}

export const domainsIn = (tags: readonly string[]): readonly string[] =>
  tags
    .filter((tag) => OWN.test(tag))
    .flatMap((tag) => Array.from(tag.matchAll(/Host\(`([a-z\d.-]{1,253})`\)/g), ([, domain = '']) => domain));

/** The running apps that have domains, in all namespaces that the token can read. */
export async function listRoutes(
  client: ApiClient,
  options?: { readonly signal: AbortSignal },
): Promise<readonly Route[]> {
  const all = await client.get('/v1/services', { namespace: '*', stale: true }, options);
  return (all ?? [])
    .flatMap(({ Namespace: namespace, Services }) =>
      (Services ?? []).map(({ ServiceName: name, Tags }) => ({
        namespace,
        name,
        domains: [...new Set(domainsIn(Tags ?? []))],
      })),
    )
    .filter(({ domains }) => domains.length > 0);
}
