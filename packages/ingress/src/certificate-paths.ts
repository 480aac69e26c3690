// Where the ingress keeps its certificates, among the variables of its namespace.
import { hash } from 'node:crypto';

/** The certificates that users have added. */
export const OWN_PREFIX = 'certificates/own/';
/** The certificates that an ACME server has issued. */
export const ISSUED_PREFIX = 'certificates/issued/';

export const shortDigest = (text: string): string => hash('sha256', text).slice(0, 16);

/**
 * A new certificate for the same names gets the same path, and so replaces the old one.
 * @param names - sorted, and in lower case
 */
export const certificatePath = (prefix: string, names: readonly string[]): string =>
  `${prefix}${shortDigest(names.join())}`;
