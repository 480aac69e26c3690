import type { NodeRegistration } from '@steppe/domain';

const RACKS = 20;

const ATTRIBUTES = {
  'cpu.arch': 'amd64',
  'cpu.frequency': '3000',
  'cpu.modelname': 'Simulated processor',
  'cpu.numcores': '16',
  'cpu.reservablecores': '16',
  'cpu.totalcompute': '48000',
  'cpu.usablecompute': '48000',
  'driver.raw_exec': '1',
  'kernel.arch': 'x86_64',
  'kernel.name': 'linux',
  'kernel.version': '6.1.0',
  'memory.totalbytes': `${4 * 2 ** 30}`,
  'nomad.service_discovery': 'true',
  'nomad.version': '2.0.6',
  'os.cgroups.version': '2',
  'os.name': 'debian',
  'os.version': '12',
};

/** A Linux machine with room for 32 tasks of 128 MiB. */
export function nodeDescription(id: string, number: number): NodeRegistration {
  const name = `node-${number}`;
  const ip = `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`;
  return {
    id,
    name,
    datacenter: 'dc1',
    nodeClass: '',
    nodePool: 'default',
    httpAddress: `${ip}:4646`,
    tlsEnabled: false,
    attributes: { ...ATTRIBUTES, 'unique.hostname': name, 'unique.network.ip-address': ip },
    meta: { rack: `r${number % RACKS}` },
    drivers: {
      raw_exec: { detected: true, healthy: true, healthDescription: 'Healthy', attributes: {}, updateTimeMs: 0 },
    },
    resources: {
      cpuShares: 48_000,
      totalCores: 16,
      memoryMb: 4_096,
      diskMb: 500_000,
      networks: [{ device: 'eth0', ip, cidr: `${ip}/32`, mbits: 1_000 }],
      minDynamicPort: 20_000,
      maxDynamicPort: 32_000,
    },
    reserved: { cpuShares: 0, memoryMb: 0, diskMb: 0, ports: '' },
  };
}
