import { timestamp } from '@steppe/runtime/tls/internal';
import type { X509Certificate } from 'node:crypto';
import { chainOf, commonName, endOf, startOf } from './certificate-facts.js';
import type { NamedFile } from './pem-files.js';
import type { LoadedBlock } from './tls-blocks.js';

/** A certificate whose expiry is watched. */
export interface Expiry {
  readonly file: NamedFile;
  readonly kind: 'certificate' | 'intermediate CA' | 'CA';
  readonly subject: string;
  readonly serial: string;
  readonly startMs: number;
  readonly endMs: number;
  /** Whether the agent renews it by itself. */
  readonly isRenewed: boolean;
}

export const DAY_MS = 86_400_000;
const WARNING_MS = 30 * DAY_MS;
/** Renewal is due at half of the lifetime, and overdue from this share on. */
const OVERDUE = 0.75;
/** A file with more CAs is a bundle like the system's, in which some are always about to expire. */
const MAX_CAS = 10;

/** The certificates of a block. The CA that matters most is the first of its kind. */
export function expiriesOf(block: LoadedBlock, isRenewed: boolean, nowMs: number): readonly Expiry[] {
  const [leaf, ...intermediates] = block.own.value ?? [];
  const { value: trusted = [] } = block.cas;
  const chain = leaf === undefined ? [] : chainOf(leaf, { intermediates, trusted }, nowMs).certificates;
  const byEnd = trusted.toSorted((a, b) => endOf(a) - endOf(b));
  const used = byEnd.filter((each) => chain.includes(each));
  const others = byEnd.filter((each) => !used.includes(each)).toReversed();
  const cas = [...used, ...others].slice(0, trusted.length > MAX_CAS ? Math.max(used.length, 1) : undefined);
  const expiry = (certificate: X509Certificate, kind: Expiry['kind']): Expiry => ({
    file: kind === 'CA' ? block.caFile : block.certFile,
    kind,
    subject: commonName(certificate.subject),
    serial: certificate.serialNumber,
    startMs: startOf(certificate),
    endMs: endOf(certificate),
    isRenewed: isRenewed && kind === 'certificate',
  });
  return [
    ...(leaf === undefined ? [] : [expiry(leaf, 'certificate')]),
    // Agents do not depend on the cross-signed CAs that rotations have left.
    ...intermediates
      .filter((each) => !isRenewed || chain.includes(each))
      .map((each) => expiry(each, 'intermediate CA')),
    ...cas.map((each) => expiry(each, 'CA')),
  ];
}

/** The time from which a certificate needs attention. */
export const warnsFrom = ({ startMs, endMs, isRenewed }: Expiry): number =>
  isRenewed ? startMs + OVERDUE * (endMs - startMs) : endMs - WARNING_MS;

/** A short sentence without the path, because the health endpoint needs no token. */
export function expirySummary({ file, kind, startMs, endMs, isRenewed }: Expiry, nowMs: number): string {
  const subject = `${kind === 'CA' ? 'a' : 'the'} ${kind} in ${file.setting}`;
  if (nowMs < startMs) return `${subject} is not valid before ${timestamp(startMs)}`;
  const when = `${nowMs > endMs ? 'expired' : 'expires'} on ${timestamp(endMs)}`;
  return `${subject} ${when}${isRenewed ? ', and its renewal is overdue' : ''}`;
}

export function expiryWarning(expiry: Expiry, nowMs: number): string {
  const { file, kind, subject, endMs, isRenewed } = expiry;
  const days = Math.round((endMs - nowMs) / DAY_MS);
  const left = days < 2 ? '' : `, in ${days} days`;
  const when = nowMs > endMs ? `expired on ${timestamp(endMs)}` : `expires on ${timestamp(endMs)}${left}`;
  const manual = kind === 'certificate' ? 'renew it' : 'replace it, or remove it if no certificate depends on it';
  const remedy = isRenewed ? 'its renewal is overdue: check that a server with tls.ca_key_file can be reached' : manual;
  return `${file.setting}: the ${kind} ${JSON.stringify(subject)} in ${file.path} ${when}; ${remedy}`;
}
