import type { Amounts, Reservation, UsagePoint } from '@steppe/domain/internal';

/** Sums over a set of allocations. All terms are whole numbers, so that removing one undoes its addition exactly. */
export class UsageTally {
  /** Allocations that hold resources. */
  count = 0;
  cpuMhz = 0;
  memoryBytes = 0;
  #memoryLimitBytes = 0;
  #withoutCpuLimit = 0;
  #withoutMemoryLimit = 0;
  #measured = 0;
  #usedMhz = 0;
  #usedBytes = 0;

  reserve({ cpuMhz, memoryBytes, cpuLimitMhz, memoryLimitBytes }: Reservation, sign: 1 | -1): void {
    this.count += sign;
    this.cpuMhz += sign * cpuMhz;
    this.memoryBytes += sign * memoryBytes;
    this.#memoryLimitBytes += sign * (memoryLimitBytes ?? 0);
    if (cpuLimitMhz === null) this.#withoutCpuLimit += sign;
    if (memoryLimitBytes === null) this.#withoutMemoryLimit += sign;
  }

  use({ cpuMhz, memoryBytes }: Amounts, sign: 1 | -1): void {
    this.#measured += sign;
    this.#usedMhz += sign * cpuMhz;
    this.#usedBytes += sign * memoryBytes;
  }

  /** @param acceptsPart - whether the measured allocations may stand for all */
  point(acceptsPart: boolean): UsagePoint {
    const isKnown = this.#measured === this.count || (acceptsPart && this.#measured > 0);
    const hasAny = this.count > 0;
    return {
      cpu: {
        used: isKnown ? this.#usedMhz : null,
        reserved: this.cpuMhz,
        total: hasAny && this.#withoutCpuLimit === 0 ? this.cpuMhz : null,
      },
      memory: {
        used: isKnown ? this.#usedBytes : null,
        reserved: this.memoryBytes,
        total: hasAny && this.#withoutMemoryLimit === 0 ? this.#memoryLimitBytes : null,
      },
    };
  }
}
