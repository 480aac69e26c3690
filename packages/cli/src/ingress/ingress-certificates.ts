import { addCertificate, listCertificates, removeCertificates } from '@steppe/apps/internal';
import { mapLimit } from '@steppe/runtime/internal';
import { formatTable } from '../format/columns.js';
import { CLIENT_FLAGS, defineCommand } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { createIngressClient } from './change-ingress.js';

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

export const certificateAdd = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '<file>...',
  help: 'Gives the ingress a certificate of your own, which may be a wildcard. The files have the certificate, its chain and its key in PEM format. Until it expires, the ingress presents it for all domains that it names. It replaces one with the same names.',
  run: async ({ flags, args, io }) => {
    if (args.some((file) => /\.(?:der|pfx|p12)$/i.test(file)))
      throw new Error(
        'The files must be in PEM format. Convert them with `openssl pkcs12 -nodes -in FILE` or `openssl x509 -inform der -in FILE`.',
      );
    const files = await mapLimit([...new Set(args)], 1, async (name) => ({ name, text: await readText(name, io) }));
    const { names, untilMs } = await addCertificate(createIngressClient({ flags, io }), files);
    io.writeOut(`Added the certificate for ${names.join(', ')}. Add a new one before ${dayOf(untilMs)}.\n`);
    return 0;
  },
});

export const certificateList = defineCommand({
  flags: CLIENT_FLAGS,
  takes: '',
  help: 'Lists the certificates that the ingress has stored: your own, and those from ACME servers.',
  run: async ({ flags, io }) => {
    const all = await listCertificates(createIngressClient({ flags, io }));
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
    for await (const names of removeCertificates(createIngressClient({ flags, io }), name))
      io.writeOut(`Removed the certificate for ${names.join(', ')}.\n`);
    return 0;
  },
});
