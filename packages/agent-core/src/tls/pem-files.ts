import { decodeAsciiText, errorMessage } from '@steppe/values';
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';

/** A file, and the setting that names it. */
export interface NamedFile {
  readonly setting: string;
  readonly path: string;
}

/** The parsed content of a file. There can be both a value and a problem if the file is only partly usable. */
export interface FileContent<Value> {
  readonly value: Value;
  /** Names the setting and the path. */
  readonly problem?: string;
}

const CERTIFICATE = /-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----[^-]*(?:-----END [A-Z0-9 ]+-----)?/g;
const PRIVATE_KEY = /-----BEGIN (?:[A-Z]+ )?PRIVATE KEY-----/;
const ENCRYPTED = /-----BEGIN ENCRYPTED PRIVATE KEY-----|^Proc-Type: 4,ENCRYPTED/m;
const READ_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EACCES: 'permission denied; the user of the agent needs to read it',
  EISDIR: 'it is a directory',
};

export const problemWith = ({ setting, path }: NamedFile, reason: string): string => `${setting}: ${path} ${reason}`;

/** @returns `undefined` as the value if the file cannot be read */
export function readCertificates(file: NamedFile): FileContent<readonly X509Certificate[] | undefined> {
  const { value: text, problem } = readText(file, 'certificate');
  if (problem !== undefined) return { value: undefined, problem };
  const value: X509Certificate[] = [];
  for (const pem of text.match(CERTIFICATE) ?? []) {
    try {
      value.push(new X509Certificate(pem));
    } catch {
      // OpenSSL, too, stops reading here.
      return { value, problem: problemWith(file, `is malformed: certificate ${value.length + 1} cannot be parsed`) };
    }
  }
  return value.length > 0 ? { value } : { value, problem: problemWith(file, otherContent(text, 'certificate')) };
}

export function readPrivateKey(file: NamedFile): FileContent<KeyObject | undefined> {
  const { value: text, problem } = readText(file, 'private key');
  if (problem !== undefined) return { value: undefined, problem };
  const unusable = (reason: string): FileContent<undefined> => ({
    value: undefined,
    problem: problemWith(file, reason),
  });
  if (!PRIVATE_KEY.test(text)) return unusable(otherContent(text, 'private key'));
  try {
    // With a passphrase, OpenSSL does not prompt for one.
    return { value: createPrivateKey({ key: text, passphrase: '' }) };
  } catch {
    return unusable(
      ENCRYPTED.test(text)
        ? 'is encrypted with a passphrase; decrypt it with `openssl pkey`'
        : 'is malformed: the private key cannot be parsed',
    );
  }
}

type Wanted = 'certificate' | 'private key';

function readText(file: NamedFile, wanted: Wanted): FileContent<string> {
  const { setting, path } = file;
  try {
    const bytes = readFileSync(path);
    if (!isDer(bytes)) return { value: decodeAsciiText(bytes) };
  } catch (error) {
    const reason = READ_ERRORS[(error as NodeJS.ErrnoException).code ?? ''] ?? errorMessage(error);
    return { value: '', problem: `${setting}: cannot read ${path}: ${reason}` };
  }
  const command = wanted === 'certificate' ? 'x509' : 'pkey';
  const reason = `is in a binary format such as DER, not PEM; convert it with \`openssl ${command} -inform der\``;
  return { value: '', problem: problemWith(file, reason) };
}

/** Whether bytes begin an ASN.1 sequence whose length is binary. */
const isDer = (bytes: Buffer): boolean => bytes[0] === 0x30 && ((bytes[1] ?? 0) > 0x80 || bytes[2] === 0x02);

/** Says what a file holds instead of what is wanted. */
function otherContent(text: string, wanted: Wanted): string {
  if (text.trim() === '') return 'is empty';
  const label = /-----BEGIN ([A-Z0-9 ]{1,40})-----/.exec(text)?.[1]?.toLowerCase();
  if (label !== undefined) {
    const swapped = /(?:private key|certificate)$/.test(label) ? '; are the files swapped?' : '';
    return `contains no ${wanted}, but a PEM block of type "${label}"${swapped}`;
  }
  return `contains no ${wanted} in PEM format`;
}
