import { der, encodePem } from '@steppe/values';
import type { KeyObject } from 'node:crypto';
import { createHash, createPublicKey, sign } from 'node:crypto';
import { addressBytes } from './address-bytes.js';

/** How certificates name their kind of signature, by the kind of the authority's key. */
const SIGNATURES: Readonly<Record<string, Buffer>> = {
  ec: der.sequence(der.objectId(0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03, 0x02)),
  rsa: der.sequence(der.objectId(0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x0b), der.nothing()),
};
const SERVER_USE = der.objectId(0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x01);
const CLIENT_USE = der.objectId(0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x02);
/** Numbers of the kinds of names. */
const DNS_NAME = 2;
const IP_ADDRESS = 7;

interface Content {
  readonly serialNumber: Uint8Array;
  /** Names in the form of {@link encodeName}. */
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly validFrom: Date;
  readonly validTo: Date;
  /** The key of the owner. */
  readonly publicKey: KeyObject;
}

/** Content of an authority's certificate. */
interface AuthorityContent extends Content {
  /** Domains to which its certificates are limited; empty for no limits. */
  readonly permittedDomains: readonly string[];
}

/** Content of the certificate of an agent or a user. */
interface OwnerContent extends Content {
  readonly dnsNames: readonly string[];
  readonly addresses: readonly string[];
}

/** A certificate that may sign others, in PEM. @param key - of the authority itself */
export function signAuthority(content: AuthorityContent, key: KeyObject): string {
  const { permittedDomains } = content;
  const domains = permittedDomains.map((domain) => der.sequence(der.plainField(DNS_NAME, Buffer.from(domain))));
  return signed(content, key, [
    // Signs texts, certificates and lists of revoked ones.
    critical([0x55, 0x1d, 0x0f], der.bitString(Buffer.from([0b1000_0110]), 1)),
    critical([0x55, 0x1d, 0x13], der.sequence(der.yes())),
    ...keyIds(content.publicKey, key),
    ...(domains.length === 0 ? [] : [critical([0x55, 0x1d, 0x1e], der.sequence(der.field(0, ...domains)))]),
  ]);
}

/** A certificate for TLS connections in both directions, in PEM. @param key - of the authority */
export function signOwner(content: OwnerContent, key: KeyObject): string {
  const names = [
    ...content.dnsNames.map((name) => der.plainField(DNS_NAME, Buffer.from(name))),
    ...content.addresses.map((address) => der.plainField(IP_ADDRESS, addressBytes(address))),
  ];
  return signed(content, key, [
    // Signs texts and encrypts keys.
    critical([0x55, 0x1d, 0x0f], der.bitString(Buffer.from([0b1010_0000]), 5)),
    extension([0x55, 0x1d, 0x25], der.sequence(SERVER_USE, CLIENT_USE)),
    critical([0x55, 0x1d, 0x13], der.sequence()),
    ...keyIds(content.publicKey, key),
    extension([0x55, 0x1d, 0x11], der.sequence(...names)),
  ]);
}

function signed(content: Content, key: KeyObject, extensions: readonly Buffer[]): string {
  const signature = SIGNATURES[key.asymmetricKeyType ?? ''];
  if (signature === undefined) throw new Error('the key of the CA must be an elliptic curve key or an RSA key');
  const fields = der.sequence(
    der.field(0, der.integer(2)),
    der.positiveInteger(content.serialNumber),
    signature,
    content.issuer,
    der.sequence(encodeTime(content.validFrom), encodeTime(content.validTo)),
    content.subject,
    spki(content.publicKey),
    der.field(3, der.sequence(...extensions)),
  );
  return encodePem('CERTIFICATE', der.sequence(fields, signature, der.bitString(sign('sha256', fields, key))));
}

const extension = (id: readonly number[], value: Buffer): Buffer =>
  der.sequence(der.objectId(...id), der.octetString(value));
const critical = (id: readonly number[], value: Buffer): Buffer =>
  der.sequence(der.objectId(...id), der.yes(), der.octetString(value));

/** Names the keys of the owner and of the authority, so that programs find the right authority. */
function keyIds(owner: KeyObject, authority: KeyObject): readonly Buffer[] {
  const idOf = (key: KeyObject): Buffer => createHash('sha256').update(spki(key)).digest();
  return [
    extension([0x55, 0x1d, 0x0e], der.octetString(idOf(owner))),
    extension([0x55, 0x1d, 0x23], der.sequence(der.plainField(0, idOf(createPublicKey(authority))))),
  ];
}

const spki = (key: KeyObject): Buffer => key.export({ format: 'der', type: 'spki' });

function encodeTime(time: Date): Buffer {
  const text = `${time.toISOString().slice(0, 19).replace(/[-:T]/g, '')}Z`;
  return time.getUTCFullYear() < 2050 ? der.shortTime(text.slice(2)) : der.time(text);
}
