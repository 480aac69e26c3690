import { isIP } from 'node:net';
import { crc32 } from 'node:zlib';
import type { Instance } from '../catalog/service-source.js';
import { encodeRecord, FIXED_BYTES, isHostName, type EncodedRecord } from '../transport/records.js';

/** The answer to one question about a service. */
export interface ServiceRecords {
  readonly records: readonly EncodedRecord[];
  /** The host names among the addresses: candidates for an alias, or targets of the SRV records. */
  readonly hosts: readonly string[];
}

interface RecordOptions {
  /** The type of the question. */
  readonly type: string;
  readonly domain: string;
  readonly ttl: number;
}

/** Leaves out what DNS cannot express, because jobs may register any text. */
export function serviceRecords(instances: readonly Instance[], options: RecordOptions): ServiceRecords {
  const addresses = [...new Set(instances.map(({ address }) => address))];
  const hosts = addresses
    .filter((address) => addressTypeOf(address) === undefined)
    .map(withoutRoot)
    .filter(isHostName);
  if (options.type === 'SRV') return { records: srvRecords(instances, options), hosts };
  // An alias must be the only record of its name, so host names count only if no instance has an IP address.
  return addresses.some((address) => addressTypeOf(address) !== undefined)
    ? { records: addresses.flatMap((address) => addressRecords(address, options)), hosts: [] }
    : { records: [], hosts };
}

/** The record of an IP address, if it has the type. */
export function addressRecords(
  data: string,
  { type: asked, ttl }: Omit<RecordOptions, 'domain'>,
): readonly EncodedRecord[] {
  const type = addressTypeOf(data);
  return type !== undefined && (asked === type || asked === 'ANY')
    ? [encodeRecord({ name: '.', type, ttl, data })]
    : [];
}

function srvRecords(instances: readonly Instance[], { domain, ttl }: RecordOptions): readonly EncodedRecord[] {
  const records = new Map<string, EncodedRecord & { readonly rank: number }>();
  const targets = new Map<string, EncodedRecord['target']>();
  for (const { address: host, port, datacenter } of instances) {
    const [address] = addressRecords(host, { type: 'ANY', ttl });
    const place = /^[\w-]{1,63}$/.test(datacenter) ? `${datacenter}.${domain}` : domain;
    // `HEX.addr.DOMAIN` resolves without any state.
    const name =
      address === undefined
        ? withoutRoot(host)
        : `${Buffer.from(address.bytes).toString('hex', FIXED_BYTES)}.addr.${place}`;
    if (!isHostName(name) || !Number.isInteger(port) || port < 0 || port > 65_535) continue;
    if (address !== undefined && !targets.has(name)) targets.set(name, { name, address });
    const { bytes } = encodeRecord({
      name: '.',
      type: 'SRV',
      ttl,
      data: { priority: 1, weight: 1, port, target: name },
    });
    const key = `${name}:${port}`;
    records.set(key, { bytes, target: targets.get(name), rank: crc32(key) });
  }
  return [...records.values()].toSorted((a, b) => a.rank - b.rank);
}

function addressTypeOf(address: string): 'A' | 'AAAA' | undefined {
  const version = isIP(address);
  if (version === 4) return 'A';
  return version === 6 && !address.includes('%') ? 'AAAA' : undefined;
}

const withoutRoot = (host: string): string => host.replace(/\.$/, '');
