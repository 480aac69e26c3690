// Import this module on demand: the library is slow to load. It needs the Reflect polyfill to be loaded first.
import 'reflect-metadata';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  Extension,
  GeneralName,
  KeyUsageFlags,
  KeyUsagesExtension,
  Name,
  Pkcs10CertificateRequest,
  Pkcs10CertificateRequestGenerator,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
  type JsonNameParams,
} from '@peculiar/x509';
import { der, readDer, type DerValue } from '@steppe/values';
import { createHash, createPublicKey, type KeyObject, type webcrypto } from 'node:crypto';

export { normalizeIp } from './ip-address.js';

/** Attributes of a distinguished name with their OIDs, in certificate order. */
const ATTRIBUTES = [
  ['country', '2.5.4.6'],
  ['province', '2.5.4.8'],
  ['locality', '2.5.4.7'],
  ['streetAddress', '2.5.4.9'],
  ['postalCode', '2.5.4.17'],
  ['organization', '2.5.4.10'],
  ['organizationalUnit', '2.5.4.11'],
  ['commonName', '2.5.4.3'],
] as const;

export type DistinguishedName = { readonly [Attribute in (typeof ATTRIBUTES)[number][0]]?: string };

interface Template {
  readonly serialNumber: Buffer;
  readonly subject: DistinguishedName;
  readonly validFrom: Date;
  readonly validTo: Date;
  /** Key of the subject; for a CA, its private key. */
  readonly key: KeyObject;
}

interface CaTemplate extends Template {
  /** Name constraints; empty for none. */
  readonly permittedDomains: readonly string[];
}

interface LeafTemplate extends Template {
  readonly dnsNames: readonly string[];
  readonly addresses: readonly string[];
}

interface SigningCa {
  /** In DER. */
  readonly certificate: Uint8Array;
  readonly key: KeyObject;
}

/** A CA certificate, in PEM. It is self-signed unless another CA is given. */
export function signCa(template: CaTemplate, ca?: SigningCa): Promise<string> {
  const { subject, key, permittedDomains } = template;
  const issuer = ca === undefined ? { name: encodeName(subject), key, id: keyId(key) } : issuerOf(ca);
  return sign(template, issuer, [
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
    new BasicConstraintsExtension(true, undefined, true),
    ...keyIdentifiers(key, issuer.id),
    ...(permittedDomains.length === 0 ? [] : [nameConstraints(permittedDomains)]),
  ]);
}

/** A certificate for TLS server and client authentication, in PEM. */
export function signLeaf(template: LeafTemplate, ca: SigningCa): Promise<string> {
  const issuer = issuerOf(ca);
  return sign(template, issuer, [
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature | KeyUsageFlags.keyEncipherment, true),
    new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
    new BasicConstraintsExtension(false, undefined, true),
    ...keyIdentifiers(template.key, issuer.id),
    new SubjectAlternativeNameExtension([
      ...template.dnsNames.map((value) => ({ type: 'dns', value }) as const),
      ...template.addresses.map((value) => ({ type: 'ip', value }) as const),
    ]),
  ]);
}

/** A certificate request without names, in PEM. */
/** @param host - the host name to request, which ACME requires */
export async function signRequest(key: KeyObject, host?: string): Promise<string> {
  const algorithm = algorithmOf(key);
  const request = await Pkcs10CertificateRequestGenerator.create({
    keys: {
      privateKey: await importSigningKey(key),
      publicKey: await crypto.subtle.importKey('spki', spki(key), algorithm, true, ['verify']),
    },
    signingAlgorithm: algorithm,
    ...(host !== undefined && {
      // A common name has at most 64 characters.
      name: host.length <= 64 ? [{ CN: [host] }] : [],
      extensions: [new SubjectAlternativeNameExtension([{ type: 'dns', value: host }])],
    }),
  });
  return `${request.toString('pem')}\n`;
}

/** @throws an `Error` if the text is not a certificate request */
export function parseRequest(pem: string): { readonly key: KeyObject; readonly isSigned: () => Promise<boolean> } {
  const request = new Pkcs10CertificateRequest(pem);
  return {
    key: createPublicKey({ key: Buffer.from(request.publicKey.rawData), format: 'der', type: 'spki' }),
    isSigned: () => request.verify().catch(() => false),
  };
}

function issuerOf({ certificate, key }: SigningCa): {
  readonly name: Name;
  readonly key: KeyObject;
  readonly id: string;
} {
  const issuer = new X509Certificate(certificate);
  // Other programs derive the identifier of a key in other ways, and verifiers compare it.
  return { name: issuer.subjectName, key, id: issuer.getExtension(SubjectKeyIdentifierExtension)?.keyId ?? keyId(key) };
}

async function sign(
  template: Template,
  issuer: { readonly name: Name; readonly key: KeyObject },
  extensions: Extension[],
): Promise<string> {
  const certificate = await X509CertificateGenerator.create({
    serialNumber: template.serialNumber.toString('hex'),
    subject: encodeName(template.subject),
    issuer: issuer.name,
    notBefore: wholeSeconds(template.validFrom),
    notAfter: wholeSeconds(template.validTo),
    publicKey: spki(template.key),
    signingKey: await importSigningKey(issuer.key),
    extensions,
  });
  return `${certificate.toString('pem')}\n`;
}

/** RFC 5280 forbids fractional seconds. */
const wholeSeconds = (time: Date): Date => new Date(time.getTime() - time.getUTCMilliseconds());

function algorithmOf(key: KeyObject): { readonly name: string; readonly hash: string; readonly namedCurve?: string } {
  const type = key.asymmetricKeyType;
  if (type !== 'ec' && type !== 'rsa') throw new Error('the CA key must be an ECDSA or RSA key');
  return type === 'rsa'
    ? { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }
    : { name: 'ECDSA', hash: 'SHA-256', namedCurve: key.export({ format: 'jwk' }).crv ?? '' };
}

const importSigningKey = (key: KeyObject): Promise<webcrypto.CryptoKey> =>
  crypto.subtle.importKey('pkcs8', key.export({ format: 'der', type: 'pkcs8' }), algorithmOf(key), false, ['sign']);

/** Names the string type of each value, because the library treats quotes, backslashes and `#` in plain strings as syntax. */
const encodeName = (name: DistinguishedName): Name =>
  new Name(
    ATTRIBUTES.flatMap(([attribute, oid]): JsonNameParams => {
      const value = name[attribute] ?? '';
      if (value === '') return [];
      return [{ [oid]: [Name.isPrintableString(value) ? { printableString: value } : { utf8String: value }] }];
    }),
  );

const spki = (key: KeyObject): Buffer =>
  (key.type === 'public' ? key : createPublicKey(key)).export({ format: 'der', type: 'spki' });

const keyId = (key: KeyObject): string => createHash('sha256').update(spki(key)).digest('hex');

const keyIdentifiers = (subject: KeyObject, issuerId: string): readonly Extension[] => [
  new SubjectKeyIdentifierExtension(keyId(subject)),
  new AuthorityKeyIdentifierExtension(issuerId),
];

// The library has no class for name constraints (RFC 5280, section 4.2.1.10).
const NAME_CONSTRAINTS = '2.5.29.30';
const PERMITTED_SUBTREES = 0xa0;
const DNS_NAME = 0x82;

function nameConstraints(domains: readonly string[]): Extension {
  const subtrees = domains.map((domain) => der.sequence(new Uint8Array(new GeneralName('dns', domain).rawData)));
  return new Extension(NAME_CONSTRAINTS, true, der.sequence(der.field(0, ...subtrees)));
}

/** The DNS domains that the name constraints of a CA permit; empty if it has none. @param certificate - in DER */
export function permittedDomainsOf(certificate: Uint8Array): readonly string[] {
  const extension = new X509Certificate(certificate).getExtension(NAME_CONSTRAINTS);
  if (extension === null) return [];
  const children = ({ content }: DerValue): readonly DerValue[] => readDer(content);
  return readDer(new Uint8Array(extension.value))
    .flatMap(children)
    .filter(({ tag }) => tag === PERMITTED_SUBTREES)
    .flatMap(children)
    .flatMap(children)
    .filter(({ tag }) => tag === DNS_NAME)
    .map(({ content }) => Buffer.from(content).toString());
}
