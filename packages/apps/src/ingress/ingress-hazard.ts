import type { IngressSettings } from '#ingress-job';
import { hasUnsafeImage } from './traefik-update.js';

/** The old controller is that of 0.5.0, which passes all tags on to Traefik. */
export type IngressHazard = 'no-controller' | 'old-controller' | 'old-image';

/** What makes a stored ingress unsafe, and so is worth the outage of a restart. */
export function hazardOf(settings: IngressSettings): IngressHazard | undefined {
  if (settings.controller === undefined) return 'no-controller';
  if (settings.controller.isIssuer !== true) return 'old-controller';
  return hasUnsafeImage(settings) ? 'old-image' : undefined;
}
