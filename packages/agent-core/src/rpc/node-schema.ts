import type { DriverInfo, NodeRegistration } from '@steppe/domain';
import * as v from 'valibot';
import type { Schema } from './schema-parts.js';
import { amount, fields, integer, jsonBytes, list, name, record, text, time } from './schema-parts.js';

type Resources = NodeRegistration['resources'];
type Interface = NonNullable<Resources['interfaces']>[number];
type HostVolume = NonNullable<NodeRegistration['hostVolumes']>[string];
type CreatedVolume = NonNullable<HostVolume['created']>;

/** Half of what etcd accepts, so that servers can still write the row to drain the node or mark it down. */
const MAX_REGISTRATION_BYTES = 512 * 1_024;
/** Highest number of processors that Linux supports. */
const MAX_CORES = 8_192;
const MAX_ADDRESSES = 4_096;
/** Schedulers expand the ranges of reserved ports for each placement. */
const MAX_RESERVED_PORTS = 2 ** 20;
const MAX_PORT = 65_535;

/** Ids are keys of the state, and appear in URLs. The registry rejects an empty one with Nomad's message. */
export const nodeId: Schema<string> = v.pipe(v.string(), v.regex(/^[\w-]{0,128}$/, 'Invalid node ID'));

/** Only limited by the size of the registration. */
const longText = text(MAX_REGISTRATION_BYTES);
const cores = v.exactOptional(list(integer(0, MAX_CORES - 1), MAX_CORES));

const driver = fields<DriverInfo>({
  attributes: record(longText),
  detected: v.boolean(),
  healthy: v.boolean(),
  healthDescription: longText,
  updateTimeMs: time,
});

const hostVolume = fields<HostVolume>({
  path: longText,
  readOnly: v.boolean(),
  created: v.exactOptional(
    fields<CreatedVolume>({
      id: name,
      namespace: name,
      // Users can repeat a capability any number of times, which must not make the registration too large.
      requestedCapabilities: v.pipe(
        v.array(fields<CreatedVolume['requestedCapabilities'][number]>({ accessMode: name, attachmentMode: name })),
        v.transform((all) => [...new Map(all.map((each) => [JSON.stringify(each), each])).values()]),
      ),
    }),
  ),
});

const networkInterface = fields<Interface>({
  mode: name,
  device: name,
  macAddress: name,
  speedMbits: amount,
  addresses: list(
    fields<Interface['addresses'][number]>({
      family: v.picklist(['ipv4', 'ipv6']),
      alias: name,
      address: name,
      reservedPorts: longText,
    }),
    MAX_ADDRESSES,
  ),
});

const resources = fields<Resources>({
  cpuShares: amount,
  totalCores: integer(0, MAX_CORES),
  coreMhz: v.exactOptional(amount),
  reservableCores: cores,
  disabledCores: cores,
  memoryMb: amount,
  diskMb: amount,
  networks: list(
    fields<Resources['networks'][number]>({ device: name, ip: name, cidr: name, mbits: amount }),
    MAX_ADDRESSES,
  ),
  interfaces: v.exactOptional(list(networkInterface, MAX_ADDRESSES)),
  minDynamicPort: integer(0, MAX_PORT),
  maxDynamicPort: integer(0, MAX_PORT),
});

/** The fields with which a node describes itself. */
export const nodeRegistration: Schema<NodeRegistration> = v.pipe(
  fields<NodeRegistration>({
    id: nodeId,
    datacenter: name,
    name,
    nodeClass: name,
    // A registration can create the pool.
    nodePool: v.pipe(v.string(), v.regex(/^[\w-]{1,128}$/, 'Invalid node pool name')),
    httpAddress: name,
    tlsEnabled: v.boolean(),
    attributes: record(longText),
    meta: record(longText),
    drivers: record(driver),
    hostVolumes: v.exactOptional(record(hostVolume)),
    resources,
    reserved: fields<NodeRegistration['reserved']>({
      cpuShares: amount,
      cores,
      memoryMb: amount,
      diskMb: amount,
      ports: longText,
    }),
    defaultIneligible: v.exactOptional(v.boolean()),
    maxAllocs: v.exactOptional(integer(0, Number.MAX_SAFE_INTEGER)),
    gcVolumesOnNodeGc: v.exactOptional(v.boolean()),
    prefersIpv6: v.exactOptional(v.boolean()),
    hostNetworks: v.exactOptional(
      record(
        fields<NonNullable<NodeRegistration['hostNetworks']>[string]>({
          name,
          cidr: longText,
          interface: name,
          reservedPorts: longText,
        }),
      ),
    ),
  }),
  v.check(
    (node) => jsonBytes(node) <= MAX_REGISTRATION_BYTES,
    `the registration is larger than ${MAX_REGISTRATION_BYTES} bytes`,
  ),
  v.check(
    ({ resources: { minDynamicPort, maxDynamicPort } }) => minDynamicPort <= maxDynamicPort,
    'the range of dynamic ports is empty',
  ),
  v.check(
    (node) => reservedPortCount(node) <= MAX_RESERVED_PORTS,
    `more than ${MAX_RESERVED_PORTS} ports are reserved across all addresses`,
  ),
);

/** Number of ports in all reserved ranges, including repeated ones. */
function reservedPortCount({ reserved, resources: { interfaces = [] } }: NodeRegistration): number {
  const ofAddresses = interfaces.flatMap(({ addresses }) => addresses.map(({ reservedPorts }) => reservedPorts));
  let total = 0;
  for (const [, from, to] of [reserved.ports, ...ofAddresses].join(',').matchAll(/(\d{1,5})-(\d{1,5})/g)) {
    total += Math.max(0, Number(to) - Number(from) + 1);
  }
  return total;
}
