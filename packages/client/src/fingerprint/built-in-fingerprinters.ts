import type { FingerprintOptions } from '../options.js';
import { ArchFingerprinter } from './arch-fingerprinter.js';
import { BridgeFingerprinter } from './bridge-fingerprinter.js';
import { CniFingerprinter, type CniFingerprinterDeps } from './cni-fingerprinter.js';
import { CpuFingerprinter } from './cpu-fingerprinter.js';
import type { Fingerprinter } from './fingerprinter.js';
import { HostFingerprinter } from './host-fingerprinter.js';
import { KernelFingerprinter } from './kernel-fingerprinter.js';
import { MemoryFingerprinter } from './memory-fingerprinter.js';
import { NetworkFingerprinter } from './network-fingerprinter.js';
import { NomadFingerprinter } from './nomad-fingerprinter.js';
import { OsFingerprinter } from './os-fingerprinter.js';
import { PrivatePortsFingerprinter } from './private-ports-fingerprinter.js';
import { SignalsFingerprinter } from './signals-fingerprinter.js';
import { StorageFingerprinter } from './storage-fingerprinter.js';

/** Factories of the built-in fingerprinters, by name. */
export const BUILT_IN_FINGERPRINTERS = {
  arch: () => new ArchFingerprinter(),
  kernel: () => new KernelFingerprinter(),
  os: () => new OsFingerprinter(),
  signals: () => new SignalsFingerprinter(),
  cpu: ({ cpuTotalCompute = 0, usableCores, reserved = {}, cgroups }) =>
    new CpuFingerprinter({ totalComputeMhz: cpuTotalCompute, usableCores, reserved }, { cgroups }),
  memory: ({ memoryTotalMb = 0 }) => new MemoryFingerprinter({ memoryTotalMb }),
  storage: ({ storageFolder, diskTotalMb = 0, diskFreeMb = 0 }) =>
    new StorageFingerprinter({ directory: storageFolder, diskTotalMb, diskFreeMb }),
  bridge: ({ bridge = {} }) => new BridgeFingerprinter(bridge),
  cni: ({ cni }, deps) => new CniFingerprinter(cni, deps),
  network: ({ networkInterface = '', networkSpeed = 0, hostNetworks = [], prefersIpv6 = false, ownAddresses = [] }) =>
    new NetworkFingerprinter({
      interfaceName: networkInterface,
      speedMbits: networkSpeed,
      hostNetworks,
      prefersIpv6,
      ownAddresses,
    }),
  nomad: (options) => new NomadFingerprinter(options),
  host: () => new HostFingerprinter(),
  private_ports: (_, deps) => new PrivatePortsFingerprinter(deps),
} as const satisfies Readonly<
  Record<string, (options: FingerprintOptions, deps: CniFingerprinterDeps) => Fingerprinter>
>;
