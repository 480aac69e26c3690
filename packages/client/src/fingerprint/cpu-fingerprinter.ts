import type { NodeResources, ReservedResources } from '@steppe/domain';
import { readFile } from 'node:fs/promises';
import { availableParallelism, cpus } from 'node:os';
import { estimateSpeed, parseCpuSpeeds, type BytesReader } from './cpu-speed.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';
import { readText, type TextReader } from '../host/text-reader.js';
import { unlessAbsent, unlessUnsupported } from './unless-absent.js';

export interface CpuFingerprinterOptions {
  /** MHz over all cores; default 0: measured. */
  readonly totalComputeMhz?: number;
  /** Numbers of the cores that tasks may use; default: all. */
  readonly usableCores?: readonly number[] | undefined;
  /** Resources reserved for the host; default: none. */
  readonly reserved?: Partial<Pick<ReservedResources, 'cpuShares' | 'cores'>>;
}

interface Processor {
  readonly model: string;
  readonly speed: number;
}

export interface CpuFingerprinterDeps {
  /** The logical processors; default: those from `node:os`. */
  readonly processors?: () => readonly Processor[];
  readonly read?: TextReader;
  readonly readBytes?: BytesReader;
  /** Numbers of the cores that the agent can reserve for a task; default: none. */
  readonly cgroups?: { readonly cores: readonly number[] } | undefined;
}

/**
 * `cpu.numcores`, `cpu.reservablecores`, `cpu.modelname`, `cpu.frequency`, `cpu.totalcompute` and `cpu.usablecompute`
 * (MHz). Uses each core's maximum frequency if the kernel reports it, otherwise the current one, and otherwise an
 * estimate.
 */
export class CpuFingerprinter implements Fingerprinter {
  readonly name = 'cpu';
  readonly #options: CpuFingerprinterOptions;
  readonly #processors: NonNullable<CpuFingerprinterDeps['processors']>;
  readonly #read: TextReader;
  readonly #readBytes: BytesReader;
  readonly #cgroups: CpuFingerprinterDeps['cgroups'];

  constructor(
    options: CpuFingerprinterOptions = {},
    { processors = logicalProcessors, read = readText, readBytes = readFile, cgroups }: CpuFingerprinterDeps = {},
  ) {
    this.#options = options;
    this.#processors = processors;
    this.#read = read;
    this.#readBytes = readBytes;
    this.#cgroups = cgroups;
  }

  async fingerprint(): Promise<Fingerprint> {
    const processors = this.#processors();
    const { speeds, warnings } = await this.#readSpeeds(processors);
    const frequency = Math.max(0, ...speeds);
    const measured = speeds.reduce((sum, speed) => sum + speed, 0);
    const { totalComputeMhz = 0, reserved = {} } = this.#options;
    const totalCompute = totalComputeMhz || Math.round(measured);
    // Rounded down, so that all cores together are not more than the total.
    const coreMhz = Math.floor((measured || totalCompute) / Math.max(1, processors.length));
    const { reservableCores, disabledCores } = this.#cores(processors.length);
    const usableCompute = totalCompute - disabledCores.length * coreMhz - (reserved.cpuShares ?? 0);
    const model = processors[0]?.model.trim() ?? '';
    return {
      attributes: {
        'cpu.numcores': `${processors.length}`,
        'cpu.reservablecores': `${reservableCores.length}`,
        ...(model !== '' && { 'cpu.modelname': model }),
        ...(frequency > 0 && { 'cpu.frequency': `${Math.round(frequency)}` }),
        ...(totalCompute > 0 && {
          'cpu.totalcompute': `${totalCompute}`,
          'cpu.usablecompute': `${Math.max(0, usableCompute)}`,
        }),
      },
      resources: {
        cpuShares: totalCompute,
        totalCores: processors.length,
        coreMhz,
        reservableCores,
        ...(disabledCores.length > 0 && { disabledCores }),
      },
      ...(warnings && { warnings }),
    };
  }

  /** MHz of each processor; 0 if the kernel reports none and the total is configured. */
  async #readSpeeds(
    processors: readonly Processor[],
  ): Promise<{ readonly speeds: readonly number[]; readonly warnings?: readonly string[] }> {
    const current = parseCpuSpeeds((await unlessAbsent(this.#read('/proc/cpuinfo'))) ?? '');
    const speeds = await Promise.all(
      processors.map(
        async ({ speed }, index) => (await this.#readHighestMhz(index)) ?? (speed || (current[index] ?? 0)),
      ),
    );
    const known = speeds.filter((speed) => speed > 0);
    if (known.length > 0) return { speeds: speeds.map((speed) => speed || Math.min(...known)) };
    if ((this.#options.totalComputeMhz ?? 0) > 0) return { speeds };
    const { mhz, source } = await estimateSpeed(this.#read, this.#readBytes);
    const warning = `the kernel reports no CPU speed; using ${mhz} MHz per core (${source}) unless client.cpu_total_compute is set`;
    return { speeds: speeds.map(() => mhz), warnings: [warning] };
  }

  #cores(count: number): Required<Pick<NodeResources, 'reservableCores' | 'disabledCores'>> {
    const { usableCores, reserved = {} } = this.#options;
    const ofTasks = this.#cgroups?.cores ?? [];
    const isUsable = (core: number): boolean =>
      (ofTasks.length === 0 || ofTasks.includes(core)) &&
      usableCores?.includes(core) !== false &&
      reserved.cores?.includes(core) !== true;
    return {
      reservableCores: ofTasks.filter((core) => core < count && isUsable(core)),
      disabledCores: Array.from({ length: count }, (_, core) => core).filter((core) => !isUsable(core)),
    };
  }

  /** The file does not exist on machines without frequency scaling. */
  async #readHighestMhz(processor: number): Promise<number | undefined> {
    const path = `/sys/devices/system/cpu/cpu${processor}/cpufreq/cpuinfo_max_freq`;
    const kilohertz = Number(await unlessUnsupported(this.#read(path)));
    return kilohertz > 0 ? kilohertz / 1_000 : undefined;
  }
}

/** Node.js lists none if it cannot read or parse `/proc`. */
function logicalProcessors(): readonly Processor[] {
  const listed = cpus();
  return listed.length > 0 ? listed : Array.from({ length: availableParallelism() }, () => ({ model: '', speed: 0 }));
}
