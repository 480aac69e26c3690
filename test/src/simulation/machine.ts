import type { NodeRegistration } from '@steppe/domain';
import { DISK_PRESSURE_ATTRIBUTE } from '@steppe/domain/internal';
import * as v from 'valibot';
import { AMOUNT, STATIC_PORT, STATIC_VOLUME } from './job-file.js';

const amount = v.exactOptional(AMOUNT);
const flag = v.exactOptional(v.boolean());
const text = v.exactOptional(v.string());

/** The settings of a machine. Absent ones have defaults, so that shrinking can remove them. */
export const MACHINE = v.strictObject({
  datacenter: text,
  pool: text,
  nodeClass: text,
  rack: text,
  /** 0 for none. */
  level: amount,
  cpu: amount,
  memory: amount,
  disk: amount,
  cores: amount,
  /** How much of its CPU, memory and disk the node keeps for itself, each in its unit. */
  reserved: amount,
  maxAllocs: amount,
  dynamicPorts: amount,
  reservesPort: flag,
  /** The state of its second driver. */
  exec: v.exactOptional(v.picklist(['healthy', 'unhealthy', 'undetected'])),
  /** Whether it has the bridge, and a host network of its own. */
  hasNetworks: flag,
  hasDiskPressure: flag,
  /** It cannot enforce private ports. */
  lacksFilter: flag,
  hasVolume: flag,
  /** A host volume of its configuration. */
  staticVolume: v.exactOptional(v.picklist(['read-only', 'writable'])),
  /** It has an IPv6 address too, and prefers one family. */
  prefers: v.exactOptional(v.picklist(['ipv4', 'ipv6'])),
  disablesCore: flag,
  hasSickPlugin: flag,
  /** The limit of its CSI plugin. */
  maxVolumes: amount,
  /** Longest delay of its reports and of its view of the state, in seconds. */
  lag: amount,
});

export type Machine = v.InferOutput<typeof MACHINE>;

export const CORE_MHZ = 100;
const DRIVER = { attributes: {}, detected: true, healthy: true, healthDescription: '', updateTimeMs: 0 };
const CNI_PLUGINS = Object.fromEntries(
  ['bridge', 'firewall', 'host-local', 'loopback', 'portmap'].map((name) => [`plugins.cni.version.${name}`, '1.0.0']),
);
const INTERFACE = { device: 'eth0', macAddress: '', speedMbits: 1_000 };
const ADDRESS = { family: 'ipv4', reservedPorts: '' } as const;
const INTERFACES = [
  { ...INTERFACE, mode: 'bridge', addresses: [] },
  { ...INTERFACE, mode: 'host', addresses: [{ ...ADDRESS, alias: 'private', address: '192.0.2.2' }] },
];

export const IPV4 = '192.0.2.2';
export const IPV6 = '2001:db8::2';

export const staticVolumes = ({ staticVolume }: Machine): NodeRegistration['hostVolumes'] =>
  staticVolume && { [STATIC_VOLUME]: { path: '/static', readOnly: staticVolume === 'read-only' } };

export function registrationOf(id: string, machine: Machine): NodeRegistration {
  const { datacenter = 'dc1', rack = 'r1', level = 0, reserved = 0, exec } = machine;
  return {
    id,
    name: id,
    datacenter,
    nodeClass: machine.nodeClass ?? '',
    nodePool: machine.pool ?? 'default',
    httpAddress: '',
    tlsEnabled: false,
    attributes: {
      'kernel.name': 'linux',
      'nomad.version': '2.0.6',
      'nomad.service_discovery': 'true',
      'plugins.host_volume.mkdir.version': '0.0.1',
      ...CNI_PLUGINS,
      'nomad.private_ports': machine.lacksFilter ? 'its agent does not run as root' : 'true',
      ...(level > 0 && { 'app.version': `1.${level}.0` }),
      ...(machine.hasDiskPressure && { [DISK_PRESSURE_ATTRIBUTE]: 'space' }),
    },
    meta: { rack, ...(level > 0 && { level: String(level), tags: `app, l${level}` }) },
    drivers: {
      raw_exec: DRIVER,
      ...(exec && { exec: { ...DRIVER, detected: exec !== 'undetected', healthy: exec !== 'unhealthy' } }),
    },
    maxAllocs: machine.maxAllocs ?? 0,
    ...(machine.prefers === 'ipv6' && { prefersIpv6: true }),
    resources: resourcesOf(machine),
    reserved: {
      cpuShares: reserved,
      memoryMb: reserved,
      diskMb: reserved,
      ports: machine.reservesPort ? `22,${STATIC_PORT - 1}-${STATIC_PORT}` : '',
    },
  };
}

/** The default range of ports is small, so that concurrent plans choose the same one. */
const resourcesOf = ({
  cpu = 8_000,
  memory = 4_000,
  disk = 100_000,
  cores = 4,
  dynamicPorts = 24,
  hasNetworks,
  prefers,
  disablesCore,
}: Machine): NodeRegistration['resources'] => ({
  cpuShares: cpu,
  totalCores: cores,
  coreMhz: CORE_MHZ,
  reservableCores: Array.from({ length: disablesCore ? cores - 1 : cores }, (_, core) => core),
  ...(disablesCore && { disabledCores: [cores - 1] }),
  memoryMb: memory,
  diskMb: disk,
  networks: (prefers ? [IPV6, IPV4] : [IPV4]).map((ip) => ({ device: 'eth0', ip, cidr: '', mbits: 1_000 })),
  ...(hasNetworks && { interfaces: INTERFACES }),
  minDynamicPort: 20_000,
  maxDynamicPort: 20_000 + dynamicPorts - 1,
});
