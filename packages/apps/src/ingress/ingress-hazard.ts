import type { IngressSettings } from '#ingress-job';
import { hasUnsafeImage } from './traefik-update.js';

/**
 * The reasons for which an ingress is unsafe. Without a controller, or with that of 0.5.0, Traefik gets the tags of
 * jobs unchecked. An old image is a default one that may have known vulnerabilities.
 */
export type IngressHazard = 'no-controller' | 'old-controller' | 'old-image';

/** What makes a stored ingress unsafe, and so justifies the outage of a restart; `undefined` if nothing does. */
export function hazardOf(settings: IngressSettings): IngressHazard | undefined {
  if (settings.controller === undefined) return 'no-controller';
  if (settings.controller.isIssuer !== true) return 'old-controller';
  return hasUnsafeImage(settings) ? 'old-image' : undefined;
}
