import type { AuthMethodConfig } from '@steppe/domain/internal';

/** The payload of a verified JWT, with the user info of an OIDC login. */
export type Claims = Readonly<Record<string, unknown>>;

/** Claims by the names that rules use. A name that is mapped has an entry, which is `undefined` without the claim. */
export interface MappedClaims {
  readonly value: ReadonlyMap<string, string | undefined>;
  readonly list: ReadonlyMap<string, readonly string[] | undefined>;
}

type Mappings = Pick<AuthMethodConfig, 'claimMappings' | 'listClaimMappings'>;

export const mapClaims = ({ claimMappings, listClaimMappings }: Mappings, claims: Claims): MappedClaims => ({
  value: mapped(claimMappings, claims, claimText),
  list: mapped(listClaimMappings, claims, (claim) => (Array.isArray(claim) ? claim : [claim]).map(claimText)),
});

/** If several claims have one name, the first that is present counts, in the order of their keys. */
function mapped<T>(
  mappings: Readonly<Record<string, string>>,
  claims: Claims,
  convert: (claim: unknown) => T,
): ReadonlyMap<string, T | undefined> {
  const result = new Map<string, T | undefined>();
  for (const [key, name] of Object.entries(mappings).toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const claim = claimAt(claims, key);
    result.set(name, result.get(name) ?? (claim === undefined ? undefined : convert(claim)));
  }
  return result;
}

/** @param key - the name of a claim, or a JSON pointer */
function claimAt(claims: Claims, key: string): unknown {
  const path = key.startsWith('/') ? key.split('/').slice(1).map(unescaped) : [key];
  let found: unknown = claims;
  for (const part of path) {
    if (typeof found !== 'object' || found === null) return undefined;
    // Enumerable, because the length of a list is not a claim.
    if (!Object.prototype.propertyIsEnumerable.call(found, part)) return undefined;
    found = Reflect.get(found, part);
  }
  return found ?? undefined;
}

const unescaped = (part: string): string => part.replaceAll('~1', '/').replaceAll('~0', '~');

const claimText = (claim: unknown): string => (typeof claim === 'string' ? claim : JSON.stringify(claim));
