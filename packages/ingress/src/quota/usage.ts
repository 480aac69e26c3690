// Arithmetic on the three amounts of a quota that jobs use up.
import type { IngressQuota } from './namespace-policy.js';

const KIB = 1_024;

/** An amount of routes, of bytes in the route table, and of domains. It is either what is used, or a limit on that. */
export type QuotaUsage = Readonly<Record<'routes' | 'bytes' | 'domains', number>>;

export const NO_USAGE: QuotaUsage = { routes: 0, bytes: 0, domains: 0 };

/** How messages and flags name each amount. `scale` converts their unit to that of `QuotaUsage`. */
const DIMENSIONS = [
  { key: 'routes', unit: 'routes', flag: 'max-routes', scale: 1 },
  { key: 'bytes', unit: 'KiB of tags', flag: 'max-tags-kib', scale: KIB },
  { key: 'domains', unit: 'domains', flag: 'max-domains', scale: 1 },
] as const;

/** Applies a function to each pair of amounts. */
export const combineUsage = (a: QuotaUsage, b: QuotaUsage, combine: (a: number, b: number) => number): QuotaUsage => ({
  routes: combine(a.routes, b.routes),
  bytes: combine(a.bytes, b.bytes),
  domains: combine(a.domains, b.domains),
});

export const sumUsage = (all: readonly QuotaUsage[]): QuotaUsage =>
  all.reduce((sum, each) => combineUsage(sum, each, (a, b) => a + b), NO_USAGE);

export const usageLimitOf = ({ routes, tagsKib, domains }: IngressQuota): QuotaUsage => ({
  routes,
  bytes: KIB * tagsKib,
  domains,
});

export const isWithin = (usage: QuotaUsage, limit: QuotaUsage): boolean =>
  usage.routes <= limit.routes && usage.bytes <= limit.bytes && usage.domains <= limit.domains;

/** Names the amounts that exceed their limits, and the command that raises those; `undefined` if there are none. */
export function describeExcess(
  namespace: string,
  verb: 'needs' | 'would need',
  usage: QuotaUsage,
  limit: QuotaUsage,
): string | undefined {
  const exceeded = DIMENSIONS.filter(({ key }) => usage[key] > limit[key]).map(({ key, unit, flag, scale }) => ({
    unit,
    flag,
    used: Math.ceil(usage[key] / scale),
    allowed: limit[key] / scale,
  }));
  if (exceeded.length === 0) return undefined;
  const amounts = exceeded.map(({ unit, used, allowed }) => `${used} ${unit}, and its share is ${allowed}`).join('; ');
  const flags = exceeded.map(({ flag, used }) => `-${flag}=${used}`).join(' ');
  const command = `steppe ingress enable -namespace=${namespace} ${flags}`;
  return `namespace "${namespace}" ${verb} ${amounts}. An operator can raise that with \`${command}\``;
}
