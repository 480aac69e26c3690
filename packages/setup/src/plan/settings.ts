import { isHost } from '@steppe/certificates/internal';
import { parseGoDuration } from '@steppe/values';
import { unbracketHost } from '@steppe/values/internal';
import { isIP } from 'node:net';
import * as v from 'valibot';
import type { InitFlags } from '../commands/flags.js';
import type { Problem } from '../errors.js';
import { isPort } from './endpoint.js';

const TEXTS = v.nullish(v.pipe(v.array(v.string()), v.readonly()), []);

/**
 * The settings of an agent. Each has a default, because an installation's record from an earlier release may lack it.
 */
export const SETTINGS = v.object({
  region: v.nullish(v.string(), 'global'),
  /** The ID is empty if an earlier release has set the machine up. */
  regionId: v.nullish(v.string(), ''),
  datacenter: v.nullish(v.string(), 'dc1'),
  name: v.nullish(v.string(), ''),
  address: v.nullish(v.string(), ''),
  bind: v.nullish(v.string(), ''),
  /**
   * The address at which hosts outside the machine's network reach it. It is empty if that is `address`, or unknown.
   */
  outerAddress: v.nullish(v.string(), ''),
  closesPorts: v.nullish(v.boolean(), false),
  /** The network interface of `bind`; empty if it has none. */
  device: v.nullish(v.string(), ''),
  httpPort: v.nullish(v.number(), 4646),
  rpcPort: v.nullish(v.number(), 4647),
  serfPort: v.nullish(v.number(), 4648),
  etcdPort: v.nullish(v.number(), 4649),
  dnsNames: TEXTS,
  ipAddresses: TEXTS,
  /** The other servers: their gossip addresses for a server, and their RPC addresses for a client. */
  servers: TEXTS,
  /** The node pool of a client, which its join token decides. */
  nodePool: v.nullish(v.string(), 'default'),
  nodeClass: v.optional(v.string()),
  gossipKey: v.nullish(v.string(), ''),
  certificateTtl: v.nullish(v.string(), '2160h'),
  enforcement: v.nullish(v.string(), 'strict'),
  /** The namespaces whose services the servers let nodes read. Without any, a client serves no DNS. */
  dnsNamespaces: TEXTS,
  /** A cluster that was configured by hand may have neither ACLs nor a state secret. */
  hasAcls: v.nullish(v.boolean(), true),
  hasStateSecret: v.nullish(v.boolean(), true),
  /** Whether `init` has set up this server. */
  isFirst: v.nullish(v.boolean(), false),
  isSingle: v.nullish(v.boolean(), false),
  /** The path of etcd. It is empty if etcd is in a directory that every search path has. */
  etcdProgram: v.nullish(v.string(), ''),
});

/** The settings from which an agent's configuration is written. */
export type Settings = Readonly<v.InferOutput<typeof SETTINGS>>;

export const DEFAULT_SETTINGS: Settings = v.getDefaults(SETTINGS);

const SETTING_OF_FLAG = {
  region: 'region',
  datacenter: 'datacenter',
  name: 'name',
  address: 'address',
  bind: 'bind',
  'outer-address': 'outerAddress',
  'close-ports': 'closesPorts',
  'http-port': 'httpPort',
  'rpc-port': 'rpcPort',
  'serf-port': 'serfPort',
  'etcd-port': 'etcdPort',
  'additional-dnsname': 'dnsNames',
  'additional-ipaddress': 'ipAddresses',
  'certificate-ttl': 'certificateTtl',
  single: 'isSingle',
} as const satisfies Partial<Record<keyof InitFlags, keyof Settings>>;

type SettingFlag = keyof typeof SETTING_OF_FLAG;

const MIN_CERTIFICATE_TTL_MS = 2_000;

const givenFlags = (flags: InitFlags): readonly SettingFlag[] =>
  (Object.keys(SETTING_OF_FLAG) as SettingFlag[]).filter((flag) => flags[flag] !== undefined);

/** Strips the brackets from IPv6 addresses, which people copy from URLs. */
export const withoutBrackets = (flags: InitFlags): InitFlags => ({
  ...flags,
  ...(flags.address !== undefined && { address: unbracketHost(flags.address) }),
  ...(flags.bind !== undefined && { bind: unbracketHost(flags.bind) }),
  ...(flags['outer-address'] !== undefined && { 'outer-address': unbracketHost(flags['outer-address']) }),
  ...(flags['additional-ipaddress'] && { 'additional-ipaddress': flags['additional-ipaddress'].map(unbracketHost) }),
});

/** Returns the settings of a first run. */
export function settingsOf(typed: InitFlags, defaults: Pick<Settings, 'name' | 'address'>): Settings {
  const flags = withoutBrackets(typed);
  const given = Object.fromEntries(givenFlags(flags).map((flag) => [SETTING_OF_FLAG[flag], flags[flag]]));
  return { ...DEFAULT_SETTINGS, ...defaults, bind: flags.address ?? defaults.address, ...given };
}

/** The name of a region must be a DNS label, because it is part of the names in certificates. */
export const isRegion = (text: string): boolean => /^[a-z\d](?:[a-z\d_-]{0,61}[a-z\d])?$/i.test(text);

const isName = (text: string): boolean => /^\w[\w.-]{0,127}$/.test(text);
const isAddress = (text: string): boolean => isIP(text) !== 0 && isHost(text);
export const isWildcard = (text: string): boolean => /^[0.:]+$/.test(text);

/** Parses a duration. Returns `NaN` if the text is not one. */
export function durationMs(text: string): number {
  try {
    return Number(parseGoDuration(text)) / 1e6;
  } catch {
    return Number.NaN;
  }
}

export const isCertificateTtl = (text: string): boolean => durationMs(text) >= MIN_CERTIFICATE_TTL_MS;

const NAME_FORM = 'letters, digits, ".", "-" and "_"';
const PORT_RULE = [(text: string) => isPort(Number(text)), 'a port from 1 to 65535'] as const;
const RULES: Readonly<Partial<Record<SettingFlag, readonly [isValid: (text: string) => boolean, form: string]>>> = {
  region: [isRegion, 'letters, digits, "-" and "_"'],
  datacenter: [isName, NAME_FORM],
  name: [isName, NAME_FORM],
  address: [(text) => isAddress(text) && !isWildcard(text), 'the IP address at which other machines reach this one'],
  bind: [isAddress, 'an IP address of this machine, or 0.0.0.0'],
  'outer-address': [
    (text) => text === '' || (isAddress(text) && !isWildcard(text)),
    'the IP address at which hosts outside its network reach this machine',
  ],
  'http-port': PORT_RULE,
  'rpc-port': PORT_RULE,
  'serf-port': PORT_RULE,
  'etcd-port': PORT_RULE,
  'additional-dnsname': [(text) => isIP(text) === 0 && isHost(text), 'a DNS name without wildcards'],
  'additional-ipaddress': [isAddress, 'an IP address'],
  'certificate-ttl': [isCertificateTtl, 'a duration of at least 2s, such as 720h'],
};

/** Finds the settings with invalid values, including defaults such as the host name. */
export function invalidSettings(settings: Settings): readonly Problem[] {
  return Object.entries(RULES).flatMap(([flag, [isValid, form]]) => {
    const values = [settings[SETTING_OF_FLAG[flag as SettingFlag]]].flat().map(String);
    if (flag === 'bind' && settings.bind === settings.address) return [];
    return values
      .filter((value) => !isValid(value))
      .map((value) => ({
        cause:
          value === '' ? `This machine has no default for -${flag}.` : `-${flag} cannot be ${JSON.stringify(value)}.`,
        remedy: `Pass -${flag} with ${form}.`,
      }));
  });
}

/** A repeated run checks only these flags, because a configuration may have values that no flag allows. */
export const invalidAddresses = ({
  address = '127.0.0.1',
  bind = address,
  'outer-address': outerAddress = '',
}: InitFlags): readonly Problem[] => invalidSettings({ ...DEFAULT_SETTINGS, name: 'any', address, bind, outerAddress });

/** Finds the flags of a repeated run that differ from the agent's settings. */
export function changedFlags(flags: InitFlags, settings: Settings, config: string): readonly Problem[] {
  return givenFlags(flags).flatMap((flag) => {
    const [wanted = '', actual = ''] = [flags[flag], settings[SETTING_OF_FLAG[flag]]].map(String);
    if (wanted === actual || (flag === 'certificate-ttl' && durationMs(wanted) === durationMs(actual))) return [];
    const remedy = flag.startsWith('additional-')
      ? 'Leave the flag out: a repeated run does not change the names in the certificate.'
      : `Leave the flag out. To change the setting, edit ${config} and restart the agent.`;
    return [{ cause: `This machine was set up with -${flag}=${actual || '""'}, not ${wanted}.`, remedy }];
  });
}

/** The names for the agent's certificate, besides its role. */
export const hostsOf = ({ address, outerAddress, dnsNames, ipAddresses }: Settings): readonly string[] => [
  address,
  ...(outerAddress === '' ? [] : [outerAddress]),
  ...dnsNames,
  ...ipAddresses,
];

/** The address at which this machine reaches its own agent. */
export const localAddress = ({ bind }: Settings): string => (isWildcard(bind) ? '127.0.0.1' : bind);
