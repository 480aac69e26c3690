import type { Node } from '@steppe/api';
import { DEFAULT_IMAGE, DEFAULT_MEMORY, DEFAULT_READ_TIMEOUT, type IngressSettings } from '@steppe/apps/internal';
import { goQuote, type FlagTable, type FlagValues } from '@steppe/values';
import { oneLine } from '@steppe/values/internal';
import { isIP } from 'node:net';
import { onlyCertificates } from '../setup/connection.js';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';
import { positiveDuration } from '../shared/duration-flag.js';
import { readText } from '../shared/read-input.js';
import { COMMON_FLAGS } from './change-ingress.js';
import { NAMESPACE_FLAGS } from './namespace-flags.js';

const MIN_MEMORY = 128;

export const FLAGS = {
  ...COMMON_FLAGS,
  email: {
    kind: 'string',
    usage: 'contact address of the ACME account; Let’s Encrypt needs none, and sends no warnings of expiry',
  },
  image: { kind: 'string', usage: `image of Traefik; initially ${DEFAULT_IMAGE} if the node runs containers` },
  program: {
    kind: 'string',
    usage: 'name or path of Traefik on the node; initially traefik if the node runs no containers',
  },
  update: {
    kind: 'bool',
    usage:
      'try the Traefik that is now at the same path or tag, or the default image of this release, and restart with it if it differs',
  },
  node: {
    kind: 'string',
    value: 'node id or prefix',
    usage: 'node that the domains lead to, and to which the ingress moves; initially the oldest one that is ready',
  },
  'acme-server': {
    kind: 'string',
    value: 'url',
    usage: 'directory of an ACME server; initially that of Let’s Encrypt',
  },
  'acme-ca': { kind: 'string', value: 'file', usage: 'PEM file of the CA of that server' },
  'read-timeout': {
    kind: 'string',
    value: 'duration',
    usage: `time in which a visitor must send a whole request, or 0 for any; initially ${DEFAULT_READ_TIMEOUT}`,
  },
  'response-timeout': {
    kind: 'string',
    value: 'duration',
    usage: 'time in which an app must begin its response, or 0 for any; initially 0',
  },
  'trusted-proxies': {
    kind: 'strings',
    value: 'addresses',
    usage: 'addresses or ranges, separated by commas, whose X-Forwarded headers are passed on; initially none',
  },
  memory: {
    kind: 'int',
    usage: `memory of the proxy in MiB; initially ${DEFAULT_MEMORY}, or at most 40% of the node’s`,
  },
  ...NAMESPACE_FLAGS,
} as const satisfies FlagTable;

type Flags = FlagValues<typeof FLAGS>;

/** The settings that the flags change, except for the program. @throws UsageError */
export async function readChanges(flags: Flags, io: CliIo): Promise<Partial<IngressSettings>> {
  if (flags.image !== undefined && flags.program !== undefined)
    throw new UsageError('-image cannot be used with -program');
  const empty = (['image', 'program', 'node'] as const).find((flag) => flags[flag] === '');
  if (empty !== undefined) throw new UsageError(`-${empty} must not be empty`);
  if (!/^(?:https:\/\/\S+)?$/.test(flags['acme-server'] ?? ''))
    throw new UsageError('-acme-server must be an https:// URL');
  if (!/^(?:[^\s@]+@[^\s@]+)?$/.test(flags.email ?? '')) throw new UsageError('-email must be an email address');
  const {
    email,
    memory,
    'acme-server': server,
    'acme-ca': ca,
    'read-timeout': read,
    'response-timeout': response,
  } = flags;
  if (server && !URL.canParse(server)) throw new UsageError('-acme-server must be an https:// URL');
  if (memory !== undefined && memory < MIN_MEMORY)
    throw new UsageError(`-memory must be at least ${MIN_MEMORY}, got ${memory}`);
  const trustedProxies = flags['trusted-proxies']
    ?.flatMap((each) => each.split(/[\s,]+/))
    .filter(Boolean)
    .map(requireRange);
  return {
    ...(email !== undefined && { email }),
    ...(server !== undefined && { server }),
    ...(ca !== undefined && { ca: ca && (await readCa(ca, io)) }),
    ...(read !== undefined && { readTimeout: requireTimeout('-read-timeout', read) }),
    ...(response !== undefined && { responseTimeout: requireTimeout('-response-timeout', response) }),
    ...(trustedProxies && { trustedProxies }),
    ...(memory !== undefined && { memory }),
  };
}

/** How a node runs Traefik. @throws an `Error` if it cannot */
export function programOf(
  { image, program }: Flags,
  earlier: IngressSettings | undefined,
  node: Node,
): Pick<IngressSettings, 'driver' | 'source' | 'isDefaultImage' | 'version'> {
  const engine = ['docker', 'podman'].find((each) => node.Drivers?.[each]?.Healthy === true);
  const isImage =
    image !== undefined ||
    (program === undefined && (earlier === undefined ? engine !== undefined : earlier.driver !== 'exec'));
  const driver = isImage ? engine : 'exec';
  if (driver === undefined)
    throw new Error(`The node ${oneLine(node.Name)} runs no containers. Install Traefik there, and pass -program.`);
  const source = image ?? program ?? earlier?.source ?? (isImage ? DEFAULT_IMAGE : 'traefik');
  const isDefaultImage = !isImage
    ? undefined
    : image === undefined && (earlier === undefined || earlier.isDefaultImage);
  return { driver, source, isDefaultImage, version: source === earlier?.source ? earlier.version : undefined };
}

function requireTimeout(flag: string, text: string): string {
  if (!/^0[smh]?$/.test(text)) positiveDuration(flag, text);
  return text;
}

function requireRange(text: string): string {
  const [, address = '', bits = '0'] = /^([^/%]+)(?:\/(0|[1-9]\d{0,2}))?$/.exec(text) ?? [];
  if (isIP(address) !== 0 && Number(bits) <= (isIP(address) === 4 ? 32 : 128)) return text;
  throw new UsageError(`-trusted-proxies takes IP addresses, and ranges such as 10.0.0.0/8, got ${goQuote(text)}`);
}

/** The job gets only the certificates, because the file may also hold a key. */
async function readCa(file: string, io: CliIo): Promise<string> {
  const certificates = onlyCertificates(await readText(file, io));
  if (certificates === '') throw new Error(`${file} has no certificate in PEM format.`);
  return certificates;
}
