import type { UsageSampler } from '@steppe/client/internal';
import { USAGE_INTERVAL_MS } from '@steppe/domain/internal';
import type { Clock, Random } from '@steppe/runtime';
import { sleep } from '@steppe/runtime';
import type { SimulatedAllocations } from './simulated-allocations.js';

interface SimulatedSamplerDeps {
  readonly isReportingUsage: () => boolean;
  readonly clock: Clock;
  readonly random: Random;
}

/** Makes up the usage of a node and its allocations, as often as a client agent samples it. */
export const simulatedSampler = (
  allocations: SimulatedAllocations,
  { isReportingUsage, clock, random }: SimulatedSamplerDeps,
): Pick<UsageSampler, 'run'> => ({
  run: async (onSample) => {
    const amounts = () => ({ cpuMhz: Math.round(100 * random.next()), memoryBytes: Math.round(1e8 * random.next()) });
    await sleep(clock, USAGE_INTERVAL_MS * random.next());
    clock.setTicker(USAGE_INTERVAL_MS, () => {
      if (!isReportingUsage()) return;
      onSample({ host: amounts(), allocations: allocations.ids().map((id) => ({ id, ...amounts() })) });
    });
  },
});
