import { listStuckMounts } from '@steppe/runtime/internal';
import { errorMessage } from '@steppe/values';
import { readFile } from 'node:fs/promises';
import { machine, networkInterfaces, release, type, version, hostname } from 'node:os';
import { readDiskUsage, type DiskUsage } from './disk-usage.js';
import { redactEnvironment } from './environment-redaction.js';
import { describeAddress } from './network-address.js';

/** The host data of `GET /v1/agent/host`, with the field names of the API. */
export interface HostData {
  readonly Disk: Readonly<Record<string, DiskUsage>>;
  readonly Environment: Readonly<Record<string, string>>;
  readonly Hosts: string;
  readonly Network: readonly Readonly<Record<string, string>>[];
  readonly OS: string;
  readonly ResolvConf: string;
  /** The mounts that `Disk` lacks because they do not answer; absent if there are none. */
  readonly StuckMounts?: readonly string[];
}

export interface HostDataOptions {
  /** The process environment. */
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Reads the current host data: addresses, disks, name resolution, and the redacted process environment. */
export async function readHostData({ environment }: HostDataOptions): Promise<HostData> {
  const [disk, hosts, resolvConf] = await Promise.all([
    readDiskUsage(),
    readContentsOrError('/etc/hosts'),
    readContentsOrError('/etc/resolv.conf'),
  ]);
  const stuck = listStuckMounts().map(({ mountpoint }) => mountpoint);
  return {
    ...(stuck.length > 0 && { StuckMounts: stuck }),
    Disk: disk,
    Environment: redactEnvironment(environment),
    Hosts: hosts,
    Network: readNetwork(),
    OS: [machine(), hostname(), release(), type(), version()].join(' '),
    ResolvConf: resolvConf,
  };
}

/** As in Nomad, the error message replaces the contents of an unreadable file. */
async function readContentsOrError(path: string): Promise<string> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    return errorMessage(error);
  }
}

function readNetwork(): readonly Readonly<Record<string, string>>[] {
  try {
    return Object.values(networkInterfaces()).flatMap((addresses) =>
      (addresses ?? []).map(({ address, cidr, family }) =>
        describeAddress(
          address,
          family === 'IPv6' ? 6 : 4,
          Number(cidr?.split('/')[1] ?? (family === 'IPv6' ? 128 : 32)),
        ),
      ),
    );
  } catch (error) {
    return [{ error: errorMessage(error) }];
  }
}
