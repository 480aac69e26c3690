// Where the ingress keeps its certificates, among the variables of its namespace.
import { hash } from 'node:crypto';

export const OWN_PREFIX = 'certificates/own/';
export const ISSUED_PREFIX = 'certificates/issued/';

export const shortDigest = (text: string): string => hash('sha256', text).slice(0, 16);

export const certificatePath = (prefix: string, names: readonly string[]): string =>
  `${prefix}${shortDigest(names.join())}`;
