// Decides which certificate the ingress presents for a host, and when the host needs a new one.
import type { Certificate } from './certificates.js';

const HOUR_MS = 3_600_000;
const RANKS = { own: 0, currentAuthority: 1, earlierAuthority: 2, expired: 3 };

export interface Preference {
  /** The ID of the ACME server that the ingress uses now. */
  readonly authority: string;
  readonly nowMs: number;
}

/** A comparator that puts the best certificate first. Among those of equal rank, that is the one that lasts longest. */
export function byPreference({ authority, nowMs }: Preference): (a: Certificate, b: Certificate) => number {
  const rank = (each: Certificate): number => {
    if (each.untilMs <= nowMs) return RANKS.expired;
    if (each.authority === '') return RANKS.own;
    return each.authority === authority ? RANKS.currentAuthority : RANKS.earlierAuthority;
  };
  return (a, b) => rank(a) - rank(b) || b.untilMs - a.untilMs;
}

/** The names by which a certificate can cover a host: the host itself, and its wildcard. */
const namesFor = (host: string): readonly string[] => [host, host.replace(/^[^.]+/, '*')];

/** The certificate to present for each host that has one. */
export function chooseCertificates(
  all: readonly Certificate[],
  hosts: readonly string[],
  preference: Preference,
): ReadonlyMap<string, Certificate> {
  const compare = byPreference(preference);
  // An expired certificate is better than none. One with several names is left out, because Traefik could then present
  // it for a name that has a valid one.
  const usable = all.filter(({ untilMs, names }) => untilMs > preference.nowMs || names.length === 1);
  const worstFirst = usable.toSorted(compare).toReversed();
  const byName = new Map(worstFirst.flatMap((each) => each.names.map((name) => [name, each] as const)));
  return new Map(
    hosts.flatMap((host) => {
      const [best] = namesFor(host)
        .flatMap((name) => byName.get(name) ?? [])
        .toSorted(compare);
      return best === undefined ? [] : [[host, best] as const];
    }),
  );
}

interface Due {
  /** The time from which the host needs a new certificate from the authority. */
  readonly dueMs: number;
  /** The time at which its last certificate expires, or 0 if it has none. */
  readonly untilMs: number;
  /** Whether this authority has issued one of its certificates. */
  readonly isRenewal: boolean;
}

/**
 * Returns a function that tells when a host needs a certificate. All stored certificates count, because the one that is
 * presented can be due while its successor is there already.
 */
export function dueTimes(all: readonly Certificate[], authority: string): (host: string) => Due {
  const merge = (a: Due, b: Due | undefined): Due => ({
    dueMs: Math.max(a.dueMs, b?.dueMs ?? 0),
    untilMs: Math.max(a.untilMs, b?.untilMs ?? 0),
    isRenewal: a.isRenewal || b?.isRenewal === true,
  });
  const byName = new Map<string, Due>();
  for (const certificate of all) {
    const { names, untilMs } = certificate;
    const isRenewal = certificate.authority === authority;
    const due = { dueMs: replacementTime(certificate, authority), untilMs, isRenewal };
    for (const name of names) byName.set(name, merge(due, byName.get(name)));
  }
  return (host) =>
    namesFor(host).reduce<Due>((due, name) => merge(due, byName.get(name)), { dueMs: 0, untilMs: 0, isRenewal: false });
}

function replacementTime({ fromMs, untilMs, authority: issuer }: Certificate, authority: string): number {
  const lifetimeMs = untilMs - fromMs;
  // Renewing with a third of the lifetime left gives failed orders time to be repeated.
  if (issuer === authority) return untilMs - lifetimeMs / 3;
  // Users renew their own certificates, so the authority steps in only just before one expires.
  if (issuer === '') return untilMs - Math.min(HOUR_MS, lifetimeMs / 20);
  // A certificate from an ACME server that the operator has replaced is due at once.
  return 0;
}
