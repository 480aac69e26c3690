import { flag, integer, list, object, text, textList, textMap, wireSchema, type WireOf } from '../wire/wire-schema.js';
import { always, among, asArgument, filledLate, labelled, named } from '../wire/written-form.js';
import { AFFINITY_WIRE, CONSTRAINT_WIRE } from './constraint.js';
import { CHOICES } from './choices.js';

const PORT_WIRE = wireSchema('Port', {
  label: text('Label'),
  /** The host port; 0 for a dynamic one. */
  value: always(named('static', integer('Value'))),
  /** Port on which the task listens; 0 or -1 for the host port. */
  to: always(integer('To')),
  hostNetwork: always(text('HostNetwork')),
  /** Whether other allocations on the node may use the port as well. */
  ignoreCollision: always(flag('IgnoreCollision')),
});
export type Port = WireOf<typeof PORT_WIRE>;

export const DNS_WIRE = wireSchema('DNSConfig', {
  servers: textList('Servers'),
  searches: textList('Searches'),
  options: textList('Options'),
});

const CNI_WIRE = wireSchema('CNIConfig', { args: asArgument(textMap('Args'), 'only') });

export const NETWORK_WIRE = wireSchema('NetworkResource', {
  /** `host`, `bridge`, `none`, or `cni/NAME`; empty means `host`. */
  mode: always(text('Mode')),
  device: always(text('Device')),
  cidr: always(named('cidr', text('CIDR'))),
  ip: always(named('ip', text('IP'))),
  hostname: always(text('Hostname')),
  mbits: filledLate(named('mbits', integer('MBits'))),
  dns: named('dns', object('DNS', DNS_WIRE)),
  cni: named('cni', object('CNI', CNI_WIRE)),
  /** Static ports. In job files, they are `port` blocks like the others. */
  reservedPorts: labelled('port', list('ReservedPorts', PORT_WIRE, { sparse: true }), 'Label'),
  dynamicPorts: labelled('port', list('DynamicPorts', PORT_WIRE, { sparse: true }), 'Label'),
});
export type JobNetwork = WireOf<typeof NETWORK_WIRE>;

const DEVICE_WIRE = wireSchema('RequestedDevice', {
  /** `TYPE`, `VENDOR/TYPE` or `VENDOR/TYPE/MODEL`. */
  name: text('Name'),
  count: integer('Count', 1),
  constraints: named('constraint', list('Constraints', CONSTRAINT_WIRE)),
  affinities: named('affinity', list('Affinities', AFFINITY_WIRE)),
});
export type RequestedDevice = WireOf<typeof DEVICE_WIRE>;

const NUMA_WIRE = wireSchema('NUMA', {
  /** `none`, `prefer` or `require`. */
  affinity: always(among(CHOICES.numaAffinity, text('Affinity', 'none'))),
  devices: textList('Devices'),
});

/** Resources that a task requires from a node. */
export const TASK_RESOURCES_WIRE = wireSchema('Resources', {
  /** MHz. */
  cpu: named('cpu', integer('CPU', 100)),
  /** Whole cores reserved for the task, instead of `cpu`. */
  cores: integer('Cores'),
  memoryMb: named('memory', integer('MemoryMB', 300)),
  /** Hard memory limit for oversubscription; 0 for none, -1 for unlimited. */
  memoryMaxMb: filledLate(named('memory_max', integer('MemoryMaxMB'))),
  /** Size of the secrets directory, in MB. */
  secretsMb: filledLate(named('secrets', integer('SecretsMB'))),
  /** Accepted without effect: `ephemeral_disk` of the group applies. */
  diskMb: filledLate(named('disk', integer('DiskMB'))),
  iops: filledLate(named('iops', integer('IOPS'))),
  devices: labelled('device', list('Devices', DEVICE_WIRE)),
  numa: named('numa', object('NUMA', NUMA_WIRE)),
  /** Deprecated: networks belong to groups. */
  networks: named('network', list('Networks', NETWORK_WIRE, { sparse: true })),
});
export type TaskResources = WireOf<typeof TASK_RESOURCES_WIRE>;

export const EPHEMERAL_DISK_WIRE = wireSchema('EphemeralDisk', {
  sticky: flag('Sticky'),
  sizeMb: named('size', integer('SizeMB', 300)),
  migrate: flag('Migrate'),
});
export type EphemeralDisk = WireOf<typeof EPHEMERAL_DISK_WIRE>;
