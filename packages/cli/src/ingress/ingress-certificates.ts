import {
  INGRESS,
  listCertificates,
  OWN_PREFIX,
  parseCertificate,
  readIngress,
  storeCertificate,
  type Certificate,
} from '@steppe/apps/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { goQuote } from '@steppe/values';
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';
import { formatTable } from '../format/columns.js';
import { onlyCertificates } from '../setup/connection.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { dayOf } from './presented-certificate.js';

export const certificateAdd = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<file>...',
  help: 'Gives the ingress a certificate of your own, which may be a wildcard. The files have the certificate, its chain and its key in PEM format. Until it expires, the ingress presents it for all domains that it names. It replaces one with the same names.',
  run: async ({ flags, args, io }) => {
    if (args.some((file) => /\.(?:der|pfx|p12)$/i.test(file)))
      throw new Error(
        'The files must be in PEM format. Convert them with `openssl pkcs12 -nodes -in FILE` or `openssl x509 -inform der -in FILE`.',
      );
    const texts = await mapLimit([...new Set(args)], 1, (file) => readText(file, io));
    const certificate = requireCertificate(
      texts
        .flatMap((text) => text.split(/[\r\n]+/))
        .map((line) => line.trim())
        .filter(Boolean)
        .join('\n'),
      args.join(' and '),
    );
    const client = createCommandClient({ flags: { ...flags, namespace: INGRESS }, io });
    if (!(await readIngress(client)).HasController)
      throw new Error('There is no ingress with a controller. Run `steppe ingress enable` first.');
    await storeCertificate(client, certificate);
    io.writeOut(
      `Added the certificate for ${certificate.names.join(', ')}. Add a new one before ${dayOf(certificate.untilMs)}.\n`,
    );
    return 0;
  },
});

export const certificateList = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Lists the certificates that the ingress has stored: your own, and those from ACME servers.',
  run: async ({ flags, io }) => {
    const all = await listCertificates(createCommandClient({ flags: { ...flags, namespace: INGRESS }, io }));
    const rows = all.map(({ names, authority, untilMs }) => [
      names.join(', '),
      authority === '' ? 'own' : 'ACME',
      `${dayOf(untilMs)}${untilMs <= Date.now() ? ' (expired)' : ''}`,
    ]);
    io.writeOut(`${formatTable(['Names', 'Source', 'Expires'], rows) || 'No certificates that this token may read'}\n`);
    return 0;
  },
});

export const certificateRemove = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<domain>',
  help: 'Removes your own certificate for exactly this name, or else all that have it. Their domains get certificates from the ACME server instead.',
  run: async ({ flags, args: [name = ''], io }) => {
    const client = createCommandClient({ flags: { ...flags, namespace: INGRESS }, io });
    const found = (await listCertificates(client, OWN_PREFIX)).filter(({ names }) =>
      names.includes(name.toLowerCase()),
    );
    if (found.length === 0)
      throw new Error(
        `No certificate of your own has the name ${goQuote(name)}; see \`steppe ingress certificate list\`.`,
      );
    const exact = found.filter(({ names }) => names.length === 1);
    for (const { path, names } of exact.length > 0 ? exact : found) {
      await client.delete('/v1/var/{path}', { path });
      io.writeOut(`Removed the certificate for ${names.join(', ')}.\n`);
    }
    return 0;
  },
});

/** Files are concatenated in any order, but the certificate of the key must come first. */
function requireCertificate(pem: string, files: string): Certificate {
  const all = [
    ...new Set(
      onlyCertificates(pem)
        .split(/(?=-----BEGIN)/)
        .filter(Boolean),
    ),
  ];
  if (all.length === 0) throw new Error(`There is no certificate in PEM format in ${files}.`);
  const key = requireKey(pem, files);
  const leaf = all.find((each) => new X509Certificate(each).checkPrivateKey(key));
  if (leaf === undefined) throw new Error(`The key belongs to none of the certificates in ${files}.`);
  const { namedCurve = '', modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  if (!(key.asymmetricKeyType === 'rsa' && modulusLength >= 2_048) && !['prime256v1', 'secp384r1'].includes(namedCurve))
    throw new Error(
      'The key must be RSA with at least 2,048 bits, or ECDSA with P-256 or P-384. Traefik or browsers refuse others.',
    );
  if (new X509Certificate(leaf).serialNumber.startsWith('-'))
    throw new Error('The certificate has a negative serial number, which Traefik refuses.');
  const certificate = parseCertificate({
    chain: [...new Set([leaf, ...all])].join(''),
    key: key.export({ type: 'pkcs8', format: 'pem' }),
  });
  if (certificate === undefined || certificate.names.length === 0)
    throw new Error('The certificate has no DNS name among its subject alternative names, so browsers refuse it.');
  const { fromMs, untilMs } = certificate;
  if (untilMs <= Date.now() || fromMs > Date.now())
    throw new Error(
      `The certificate is not valid now, but from ${new Date(fromMs).toISOString()} to ${new Date(untilMs).toISOString()}.`,
    );
  return certificate;
}

function requireKey(pem: string, files: string): KeyObject {
  if (/BEGIN ENCRYPTED|4,ENCRYPTED/.test(pem))
    throw new Error('The key has a password. Remove it with `openssl pkey -in KEY -out NEW_KEY`.');
  try {
    return createPrivateKey(pem);
  } catch (cause) {
    throw new Error(`There is no private key in PEM format in ${files}.`, { cause });
  }
}
