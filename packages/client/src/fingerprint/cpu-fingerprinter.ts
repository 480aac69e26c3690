import type { NodeResources, ReservedResources } from '@steppe/domain';
import { cpus } from 'node:os';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';
import { readText } from '../host/text-reader.js';
import type { TextReader } from '../host/text-reader.js';

export interface CpuFingerprinterOptions {
  /** MHz over all cores; default 0: measured. */
  readonly totalComputeMhz?: number;
  /** Numbers of the cores that tasks may use; default: all. */
  readonly usableCores?: readonly number[] | undefined;
  /** Resources reserved for the host; default: none. */
  readonly reserved?: Partial<Pick<ReservedResources, 'cpuShares' | 'cores'>>;
}

export interface CpuFingerprinterDeps {
  /** The logical processors; default: those from `node:os`. */
  readonly processors?: () => readonly { readonly model: string; readonly speed: number }[];
  readonly read?: TextReader;
  /** Numbers of the cores that the agent can reserve for a task; default: none. */
  readonly cgroups?: { readonly cores: readonly number[] } | undefined;
}

/**
 * `cpu.numcores`, `cpu.reservablecores`, `cpu.modelname`, `cpu.frequency`, `cpu.totalcompute` and `cpu.usablecompute`
 * (MHz). Uses each core's maximum frequency if the kernel reports it, otherwise the current one. Unknown values, as on some
 * ARM machines, are left out.
 */
export class CpuFingerprinter implements Fingerprinter {
  readonly name = 'cpu';
  readonly #options: CpuFingerprinterOptions;
  readonly #processors: NonNullable<CpuFingerprinterDeps['processors']>;
  readonly #read: TextReader;
  readonly #cgroups: CpuFingerprinterDeps['cgroups'];

  constructor(
    options: CpuFingerprinterOptions = {},
    { processors = cpus, read = readText, cgroups }: CpuFingerprinterDeps = {},
  ) {
    this.#options = options;
    this.#processors = processors;
    this.#read = read;
    this.#cgroups = cgroups;
  }

  async fingerprint(): Promise<Fingerprint> {
    const processors = this.#processors();
    const current = await this.#read('/proc/cpuinfo').then(parseCpuSpeeds, () => []);
    const speeds = await Promise.all(
      processors.map(async ({ speed }, index) => (await this.#highestMhz(index)) ?? (speed || (current[index] ?? 0))),
    );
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
    };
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

  async #highestMhz(processor: number): Promise<number | undefined> {
    try {
      const kilohertz = Number(await this.#read(`/sys/devices/system/cpu/cpu${processor}/cpufreq/cpuinfo_max_freq`));
      return kilohertz > 0 ? kilohertz / 1_000 : undefined;
    } catch {
      // The file does not exist on machines without frequency scaling.
      return undefined;
    }
  }
}

/**
 * Current frequency of each logical processor, MHz. Needed because Node.js reads another source, which is empty on
 * machines without frequency scaling.
 * @param text - in the format of `/proc/cpuinfo`
 */
export function parseCpuSpeeds(text: string): readonly number[] {
  return [...text.matchAll(/^cpu MHz\s*:\s*([\d.]+)/gm)].map(([, mhz]) => Number(mhz));
}
