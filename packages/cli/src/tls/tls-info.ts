import { X509Certificate } from 'node:crypto';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand, UsageError } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { readText } from '../shared/read-input.js';

/** The certificate in the file that is the only argument. @param what - for errors, such as `CA` */
export async function readCertificate(what: string, args: readonly string[], io: CliIo): Promise<X509Certificate> {
  const [file] = args;
  if (file === undefined) throw new UsageError('This command takes one argument: <certificate file>');
  return parseFile(what, file, await readText(file, io));
}

/** Parses the first PEM block. @throws an `Error` if it is not a certificate */
function parseCertificate(pem: string): X509Certificate {
  const label = /-----BEGIN ([^-]+)-----/.exec(pem)?.[1];
  if (label === undefined) throw new Error('no PEM-encoded data found');
  if (label !== 'CERTIFICATE') throw new Error('first PEM-block should be CERTIFICATE type');
  return new X509Certificate(pem);
}

export function parseFile(what: string, file: string, text: string): X509Certificate {
  try {
    return parseCertificate(text);
  } catch (error) {
    throw new Error(`Error reading ${what} file ${file}: ${(error as Error).message}`, { cause: error });
  }
}

/** Rows common to CA and leaf certificates. */
export function certificateRows({ serialNumber, issuer, subject, validTo }: X509Certificate): readonly string[][] {
  const expiry = new Date(validTo).toISOString().slice(0, 19).replace('T', ' ');
  return [
    ['Serial Number', `${BigInt(`0x${serialNumber}`)}`],
    ['Issuer CN', /^CN=(.*)$/m.exec(issuer)?.[1] ?? ''],
    ['Common Name', shownName(subject)],
    ['Expiry Date', `${expiry} +0000 UTC`],
  ];
}

/** A distinguished name with its most specific attribute first. */
const shownName = (name: string): string =>
  name
    .split('\n')
    .toReversed()
    .map((part) => part.replace(/^(street|postalCode)=/, (key) => key.toUpperCase()))
    .join(',');

export const tlsCertInfo = defineCommand({
  flags: {},
  takes: '<certificate file>',
  help: 'Shows the certificate of an agent or a user.',
  run: async ({ args, io }) => {
    const certificate = await readCertificate('certificate', args, io);
    const names = Array.from((certificate.subjectAltName ?? '').matchAll(/(DNS|IP Address):([^,]+)/g));
    const listed = (kind: string): string =>
      `[${names.flatMap(([, of, name]) => (of === kind ? name : [])).join(' ')}]`;
    const rows = [
      ...certificateRows(certificate),
      ['DNS Names', listed('DNS')],
      ['IP Addresses', listed('IP Address')],
    ];
    io.writeOut(`${formatColumns(rows)}\n`);
    return 0;
  },
});
