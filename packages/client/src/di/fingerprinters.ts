import { Clock, namedLogger, provide } from '@steppe/runtime/di';
import type { Bind } from 'inversify';
import { BUILT_IN_FINGERPRINTERS } from '../fingerprint/built-in-fingerprinters.js';
import {
  ArchFingerprinter,
  BridgeFingerprinter,
  CniFingerprinter,
  CpuFingerprinter,
  Fingerprinter,
  FingerprintOptions,
  HostFingerprinter,
  KernelFingerprinter,
  MemoryFingerprinter,
  NetworkFingerprinter,
  NomadFingerprinter,
  OsFingerprinter,
  PrivatePortsFingerprinter,
  SignalsFingerprinter,
  StorageFingerprinter,
  TaskCgroups,
} from './tokens.js';

type BuiltInFingerprinter = keyof typeof BUILT_IN_FINGERPRINTERS;

/**
 * The type requires a token for every built-in fingerprinter: if one is not bound, jobs wait forever for its
 * attributes.
 */
const FINGERPRINTER_TOKENS: Readonly<Record<BuiltInFingerprinter, typeof ArchFingerprinter>> = {
  arch: ArchFingerprinter,
  kernel: KernelFingerprinter,
  os: OsFingerprinter,
  signals: SignalsFingerprinter,
  cpu: CpuFingerprinter,
  memory: MemoryFingerprinter,
  storage: StorageFingerprinter,
  bridge: BridgeFingerprinter,
  cni: CniFingerprinter,
  network: NetworkFingerprinter,
  nomad: NomadFingerprinter,
  host: HostFingerprinter,
  private_ports: PrivatePortsFingerprinter,
};

/** Binds the built-in fingerprinters, each with its own token. */
export function bindFingerprinters(bind: Bind): void {
  for (const name of Object.keys(FINGERPRINTER_TOKENS) as BuiltInFingerprinter[]) {
    const builtIn = FINGERPRINTER_TOKENS[name];
    provide(
      bind(builtIn),
      { options: FingerprintOptions, cgroups: TaskCgroups, clock: Clock, logger: namedLogger('client') },
      ({ options, cgroups, ...deps }) => BUILT_IN_FINGERPRINTERS[name]({ cgroups, ...options }, deps),
    );
    bind(Fingerprinter).toService(builtIn);
  }
}
