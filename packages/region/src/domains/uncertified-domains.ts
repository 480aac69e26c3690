import { INGRESS_JOB } from '@steppe/domain/internal';
import type { StateReader } from '@steppe/state';
import { variableKey, VARIABLES } from '@steppe/state/internal';
import { certificatePath, ISSUED_PREFIX, OWN_PREFIX } from '#ingress';

/**
 * Finds the domains for which the ingress has no certificate.
 * @returns `undefined` if the user has added a certificate. Its names are encrypted, so it may cover any domain.
 */
export function findUncertified(reader: StateReader, domains: readonly string[]): readonly string[] | undefined {
  const keyOf = (path: string): string => variableKey({ namespace: INGRESS_JOB.namespace, path });
  const [own] = reader.range(VARIABLES, { prefix: keyOf(OWN_PREFIX) });
  if (own !== undefined) return undefined;
  return domains.filter((name) => reader.get(VARIABLES, keyOf(certificatePath(ISSUED_PREFIX, [name]))) === undefined);
}
