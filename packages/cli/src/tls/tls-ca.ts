import { loadX509, newSerialNumber, type DistinguishedName } from '@steppe/certificates/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { defineCommand, UsageError } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { daysFrom, generateKey, rejectExisting, writeKey, writeCertificate } from './certificate-files.js';
import { certificateRows, readCertificate } from './tls-info.js';

const DEFAULT_DOMAIN = 'nomad';
const DEFAULT_DAYS = 1_825;

const DEFAULT_NAME = {
  country: 'US',
  province: 'CA',
  locality: 'San Francisco',
  streetAddress: '101 Second Street',
  postalCode: '94105',
  organization: 'HashiCorp Inc.',
  organizationalUnit: 'Nomad',
  commonName: 'Nomad Agent CA',
} as const;

const NAME_FLAGS = {
  'common-name': { kind: 'string', usage: 'name of the CA; default "Nomad Agent CA"' },
  country: { kind: 'string', usage: 'country of the CA' },
  organization: { kind: 'string', usage: 'organization of the CA' },
  'organizational-unit': { kind: 'string', usage: 'organizational unit of the CA' },
  locality: { kind: 'string', usage: 'locality of the CA' },
  'postal-code': { kind: 'string', usage: 'postal code of the CA' },
  province: { kind: 'string', usage: 'province or state of the CA' },
  'street-address': { kind: 'string', usage: 'street address of the CA' },
} as const satisfies FlagTable;

/** Required if any attribute of the name is customized. */
const NEEDED = ['common-name', 'country', 'organization', 'organizational-unit'] as const;

const FLAGS = {
  ...NAME_FLAGS,
  days: { kind: 'int', usage: `days until the CA expires; default ${DEFAULT_DAYS}` },
  domain: { kind: 'string', usage: 'domain of the cluster, with -name-constraint' },
  'name-constraint': { kind: 'bool', usage: 'limit the CA to certificates for -domain, localhost and nomad' },
  'additional-domain': {
    kind: 'strings',
    usage: 'additional permitted domain, with -name-constraint; may be repeated',
  },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

export const tlsCaCreate = defineCommand({
  flags: FLAGS,
  takes: '',
  help: 'Creates a certificate authority for the agents of a cluster: <domain>-agent-ca.pem and its key.',
  run: async ({ flags, io }) => {
    const { domain = DEFAULT_DOMAIN, days } = flags;
    const isLimited = flags['name-constraint'] === true;
    if (!isLimited && domain !== DEFAULT_DOMAIN) {
      throw new Error('Please provide the -name-constraint flag to use a custom domain constraint');
    }
    if (isLimited && domain === DEFAULT_DOMAIN) {
      throw new Error('Please provide the -domain flag if you want to enable custom domain constraints');
    }
    const name = nameOf(flags);
    const validity = daysFrom(new Date(), days, DEFAULT_DAYS);
    const [file, keyFile] = [`${domain}-agent-ca.pem`, `${domain}-agent-ca-key.pem`];
    rejectExisting('CA certificate', file);
    rejectExisting('CA key', keyFile);
    const key = generateKey();
    const serialNumber = newSerialNumber();
    // Distinguishes CAs with the same name.
    const commonName = `${name.commonName} ${BigInt(`0x${serialNumber.toString('hex')}`)}`;
    const { signCa } = await loadX509();
    const certificate = await signCa({
      serialNumber,
      subject: { ...name, commonName },
      ...validity,
      key,
      permittedDomains: isLimited ? [domain, 'localhost', DEFAULT_DOMAIN, ...(flags['additional-domain'] ?? [])] : [],
    });
    writeCertificate(file, certificate);
    io.writeOut(`==> CA certificate saved to: ${file}\n`);
    writeKey(keyFile, key);
    io.writeOut(`==> CA certificate key saved to: ${keyFile}\n`);
    return 0;
  },
});

/** @throws UsageError if only a part of a name is given */
function nameOf(flags: Flags): DistinguishedName {
  if (!Object.entries(flags).some(([flag, value]) => flag in NAME_FLAGS && value !== undefined)) return DEFAULT_NAME;
  const missing = NEEDED.find((flag) => (flags[flag] ?? '') === '');
  if (missing !== undefined) throw new UsageError(`Please provide the -${missing} flag when customizing the CA`);
  return {
    country: flags.country ?? '',
    province: flags.province ?? '',
    locality: flags.locality ?? '',
    streetAddress: flags['street-address'] ?? '',
    postalCode: flags['postal-code'] ?? '',
    organization: flags.organization ?? '',
    organizationalUnit: flags['organizational-unit'] ?? '',
    commonName: flags['common-name'] ?? '',
  };
}

export const tlsCaInfo = defineCommand({
  flags: {},
  takes: '<certificate file>',
  help: 'Shows a CA certificate.',
  run: async ({ args, io }) => {
    const certificate = await readCertificate('CA', args, io);
    const { permittedDomainsOf } = await loadX509();
    const domains = `[${permittedDomainsOf(certificate.raw).join(' ')}]`;
    io.writeOut(`${formatColumns([...certificateRows(certificate), ['Permitted DNS Domains', domains]])}\n`);
    return 0;
  },
});
