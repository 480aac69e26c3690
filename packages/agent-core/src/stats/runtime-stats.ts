import { arch, availableParallelism, cpus, platform } from 'node:os';
import type { StatsSection } from './stats-section.js';

/** `runtime`: the platform of the agent. */
export class RuntimeStats implements StatsSection {
  readonly name = 'runtime';

  read(): Record<string, string> {
    return {
      arch: PLATFORM.arch,
      cpu_count: PLATFORM.cpuCount,
      // Nomad: goroutines. The closest equivalent is the number of active resources of the event loop.
      goroutines: `${process.getActiveResourcesInfo().length}`,
      'kernel.name': PLATFORM.name,
      max_procs: PLATFORM.parallelism,
      version: PLATFORM.version,
    };
  }
}

/** Nomad's clients expect Go's names. */
const GO_ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386', arm64: 'arm64' };

// Read once, because the values do not change and reading them is slower than everything else.
const PLATFORM = Object.freeze({
  arch: GO_ARCHITECTURES[arch()] ?? arch(),
  cpuCount: `${cpus().length}`,
  name: platform(),
  parallelism: `${availableParallelism()}`,
  version: `node ${process.version}`,
});
