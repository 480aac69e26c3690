import { der, readDer } from '@steppe/values';
import type { DerValue } from '@steppe/values';
import { X509Certificate } from 'node:crypto';

/** Where the parts of a certificate's content are. */
const SUBJECT = 5;
const EXTENSIONS = 0xa3;
const NAME_CONSTRAINTS = der.objectId(0x55, 0x1d, 0x1e);
const PERMITTED = 0xa0;
const DNS_NAME = 0x82;

/** Reads the first certificate of a PEM file. @throws an `Error` if the text does not begin with one */
export function parseCertificate(text: string): X509Certificate {
  const label = /-----BEGIN ([^-]+)-----/.exec(text)?.[1];
  if (label === undefined) throw new Error('no PEM-encoded data found');
  if (label !== 'CERTIFICATE') throw new Error('first PEM-block should be CERTIFICATE type');
  return new X509Certificate(text);
}

/** The name of the owner as the certificate contains it, for the certificates that it signs. */
export const subjectOf = (certificate: X509Certificate): Buffer =>
  der.sequence(contentOf(certificate)[SUBJECT]?.content ?? Buffer.alloc(0));

/** Domains to which an authority limits its certificates; empty for no limits. */
export function permittedDomains(certificate: X509Certificate): readonly string[] {
  const extensions = inside(inside(contentOf(certificate).find(({ tag }) => tag === EXTENSIONS))[0]);
  const constraints = extensions
    .map((extension) => inside(extension))
    .find(([id]) => id !== undefined && NAME_CONSTRAINTS.subarray(2).equals(id.content));
  const permitted = inside(inside(constraints?.at(-1))[0]).find(({ tag }) => tag === PERMITTED);
  return inside(permitted)
    .flatMap((subtree) => inside(subtree))
    .filter(({ tag }) => tag === DNS_NAME)
    .map(({ content }) => Buffer.from(content).toString());
}

const contentOf = (certificate: X509Certificate): readonly DerValue[] => inside(inside(readDer(certificate.raw)[0])[0]);

const inside = (value: DerValue | undefined): readonly DerValue[] =>
  value === undefined ? [] : readDer(value.content);
