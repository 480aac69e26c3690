import { loadX509, newSerialNumber } from '@steppe/certificates/internal';
import type { FlagTable } from '@steppe/values';
import { unbracketHost } from '@steppe/values/internal';
import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto';
import type { CliIo } from '../shared/cli-io.js';
import { defineCommand } from '../shared/command.js';
import { readText } from '../shared/read-input.js';
import { daysFrom, generateKey, rejectExisting, writeCertificate, writeKey } from './certificate-files.js';
import { parseFile } from './tls-info.js';

const DEFAULT_DAYS = 365;

const FLAGS = {
  server: { kind: 'bool', usage: 'create a certificate for a server' },
  client: { kind: 'bool', usage: 'create a certificate for a client agent' },
  cli: { kind: 'bool', usage: 'create a certificate for the CLI' },
  region: { kind: 'string', usage: 'region of the agent; default "global"' },
  domain: { kind: 'string', usage: 'domain of the cluster; default "nomad"' },
  days: { kind: 'int', usage: `days until the certificate expires; default ${DEFAULT_DAYS}` },
  ca: { kind: 'string', value: 'file', usage: 'certificate of the CA; default <domain>-agent-ca.pem' },
  key: { kind: 'string', value: 'file', usage: 'key of the CA; default <domain>-agent-ca-key.pem' },
  'additional-dnsname': { kind: 'strings', usage: 'additional DNS name; may be repeated' },
  'additional-ipaddress': { kind: 'strings', usage: 'additional IP address; may be repeated' },
} as const satisfies FlagTable;

/** Roles as Nomad spells them in the messages about the certificate and its key. */
const ROLES = {
  server: ['Server', 'Server'],
  client: ['Client', 'Client'],
  cli: ['Cli', 'CLI'],
} as const;

/** A server may read all secrets of its cluster. */
const WARNING = `==> WARNING: whoever has the key of a server certificate can act as a server, which reads
    all state of the cluster, its root keys and ACL tokens included. Keep it as safe as the
    key of the CA, and only on servers.
`;

export const tlsCertCreate = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Creates a certificate for a server, a client agent or the CLI, signed by the CA of the cluster.',
  run: async ({ flags, io }) => {
    const [role, ...others] = (['server', 'client', 'cli'] as const).filter((each) => flags[each] === true);
    if (role === undefined || others.length > 0) throw new Error('Please provide either -server, -client, or -cli');
    const { region = 'global', domain = 'nomad', days } = flags;
    const { signLeaf, normalizeIp } = await loadX509();
    const addresses = [...(flags['additional-ipaddress'] ?? []), ...(role === 'cli' ? [] : ['127.0.0.1'])].map((each) =>
      normalizeIp(unbracketHost(each)),
    );
    const validity = daysFrom(new Date(), days, DEFAULT_DAYS);
    const [file, keyFile] = [`${region}-${role}-${domain}.pem`, `${region}-${role}-${domain}-key.pem`];
    rejectExisting('Certificate', file);
    rejectExisting('Certificate key', keyFile);
    const [caFile, caKeyFile] = [flags.ca ?? `${domain}-agent-ca.pem`, flags.key ?? `${domain}-agent-ca-key.pem`];
    const authority = parseFile('CA', caFile, await readText(caFile, io));
    const authorityKey = await readKey(caKeyFile, authority, io);
    if (role === 'server') io.writeError(WARNING);
    io.writeOut(`==> Using CA file ${caFile} and CA key ${caKeyFile}\n`);
    const key = generateKey();
    const name = `${role}.${region}.${domain}`;
    const dnsNames = [...(flags['additional-dnsname'] ?? []), name, 'localhost'];
    const needed = `server.${region}.nomad`;
    if (role === 'server' && !dnsNames.includes(needed)) {
      io.writeError(`==> WARNING: agents will reject this certificate. Add -additional-dnsname=${needed}\n`);
    }
    const certificate = await signLeaf(
      { serialNumber: newSerialNumber(), subject: { commonName: name }, ...validity, key, dnsNames, addresses },
      { certificate: authority.raw, key: authorityKey },
    );
    const [what, whatKey] = ROLES[role];
    writeCertificate(file, certificate);
    io.writeOut(`==> ${what} Certificate saved to ${file}\n`);
    writeKey(keyFile, key);
    io.writeOut(`==> ${whatKey} Certificate key saved to ${keyFile}\n`);
    return 0;
  },
});

/** @throws an `Error` naming the file if it has no key, or not the CA's */
async function readKey(file: string, authority: X509Certificate, io: CliIo): Promise<KeyObject> {
  const text = await readText(file, io);
  let key: KeyObject;
  try {
    key = createPrivateKey(text);
  } catch (error) {
    throw new Error(`Error reading CA key ${file}: it has no unencrypted private key`, { cause: error });
  }
  if (!authority.checkPrivateKey(key))
    throw new Error(`The key in ${file} does not belong to the certificate of the CA`);
  return key;
}
