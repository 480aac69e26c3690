// The tags in which the job of an app records its domains. Any Traefik that reads tags can route by them.
import { isRouteTag } from '@steppe/domain/internal';

export const ENABLE_TAG = 'traefik.enable=true';
/**
 * Many attempts are safe, because Traefik retries only requests that it could not deliver, such as those for an
 * instance that has just ended.
 */
export const RETRY_ATTEMPTS = 20;
const STICKY_PREFIX = 'loadbalancer.sticky.cookie.';
export const STICKY_FIELDS = Object.entries({
  name: 'steppe_instance',
  secure: 'true',
  httponly: 'true',
  samesite: 'none',
}).map(([setting, value]) => [STICKY_PREFIX + setting, value] as const);

export interface Route {
  readonly namespace: string;
  /** The name of the app and of its service. */
  readonly name: string;
  readonly domains: readonly string[];
  readonly sticky?: boolean | undefined;
}

/**
 * The tags that route the domains of an app. Traefik drops whatever two instances define differently, so the names
 * change with the settings, and the old and new instances of a rollout never conflict.
 */
export function routeTags({ namespace, name, domains, sticky = false }: Route): readonly string[] {
  if (domains.length === 0) return [];
  const id = `steppe_${namespace}_${name}${sticky ? '_sticky' : ''}`;
  return [
    ENABLE_TAG,
    ...domains.flatMap((domain) =>
      routerTags(`${id}_${domain.replaceAll('.', '_')}`, {
        rule: hostRule(domain),
        middlewares: id,
        ...(sticky && { service: id }),
      }),
    ),
    retryTag(id),
    ...(sticky ? STICKY_FIELDS.map(([field, value]) => `traefik.http.services.${id}.${field}=${value}`) : []),
  ];
}

export const hostRule = (domain: string): string => `Host(\`${domain}\`)`;

export const routerTags = (name: string, fields: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(fields).map(([field, value]) => `traefik.http.routers.${name}.${field}=${value}`);

const retryTag = (name: string): string => `traefik.http.middlewares.${name}.retry.attempts=${RETRY_ATTEMPTS}`;

export const isSticky = (tags: readonly string[]): boolean =>
  tags.some((tag) => isRouteTag(tag) && tag.includes(`.${STICKY_PREFIX}`));

/** Removes what `routeTags` has added, and leaves the tags that the user has set. */
export function withoutRouteTags(tags: readonly string[]): readonly string[] {
  const first = tags.findIndex(isRouteTag);
  return tags.filter((tag, at) => !isRouteTag(tag) && !(at === first - 1 && tag === ENABLE_TAG));
}
