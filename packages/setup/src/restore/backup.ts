import { openCa } from '@steppe/certificates/internal';
import { decodeValue } from '@steppe/domain/decoding/internal';
import { randomUUID } from 'node:crypto';
import * as v from 'valibot';
import { DNS_NAMESPACES, SERVER_SECRETS } from '../cluster/enrollment-reply.js';
import type { InitFlags } from '../commands/flags.js';
import type { Settings } from '../plan/settings.js';
import type { FoundingKeys } from '../steps/founding-keys.js';

const REGION_KEYS = v.object({
  ...SERVER_SECRETS.entries,
  CA: v.string(),
  Region: v.string(),
  Datacenter: v.string(),
  DNSNamespaces: DNS_NAMESPACES,
});
type RegionKeys = Readonly<v.InferOutput<typeof REGION_KEYS>>;

export interface BackedUpUpload {
  readonly namespace: string;
  readonly digest: string;
  readonly size: number;
  readonly content: AsyncIterable<Uint8Array>;
}

/** The verified content of a file from `steppe backup`. */
export interface Backup {
  /** The checksum of its state. */
  readonly id: string;
  readonly createdMs: number;
  readonly keys: RegionKeys;
  /** A management token that the snapshot has. */
  readonly token: string;
  readonly hasCsiVolumes: boolean;
  readonly snapshot: Uint8Array;
  /** Streams the uploads from the file. `use` must read the whole content, or reject. */
  forEachUpload(use: (upload: BackedUpUpload) => Promise<void>): Promise<void>;
}

/** @throws an `Error` unless a server can be set up with them */
export function decodeRegionKeys(value: unknown, nowMs: number): RegionKeys {
  const keys = decodeValue(REGION_KEYS, value, { describe: ([name = 'header']) => `its ${name} is invalid` });
  const { certificate } = openCa({ certificate: keys.CA, key: keys.CAKey });
  if (Date.parse(certificate.validTo) <= nowMs) throw new Error('its CA has expired');
  return keys;
}

/** Flags take precedence, so that a restore can also move a region between a single server and etcd. */
export const settingsFrom = ({ keys }: Backup, flags: InitFlags): Partial<Settings> => ({
  region: keys.Region,
  datacenter: flags.datacenter ?? keys.Datacenter,
  certificateTtl: flags['certificate-ttl'] ?? keys.CertificateTTL,
  isSingle: flags.single ?? keys.SingleServer,
  gossipKey: keys.GossipKeys[0] ?? '',
  enforcement: keys.IntroductionEnforcement,
  dnsNamespaces: keys.DNSNamespaces,
  hasStateSecret: keys.StateSecret !== '',
});

/** The token is a temporary one. The restore itself deletes it, so no repeated run can restore a second time. */
export const keysFrom = ({ id, keys }: Backup): FoundingKeys => ({
  ca: keys.CA,
  caKey: keys.CAKey,
  stateSecret: `${keys.StateSecret}\n`,
  pendingToken: `${randomUUID()}\n`,
  pendingRestore: id,
});
