import { ContainerModule, HealthCheck, HEALTHY, provide, type HealthResult } from '@steppe/extension';

/** Reports the server role as unhealthy while the process exceeds its memory limit. */
class MemoryCheck implements HealthCheck {
  readonly name = 'memory';
  readonly role = 'server';
  readonly #limitBytes: number;

  constructor(options: { readonly limitBytes: number }) {
    this.#limitBytes = options.limitBytes;
  }

  check(): HealthResult {
    const { rss } = process.memoryUsage();
    return rss <= this.#limitBytes
      ? HEALTHY
      : { ok: false, message: `memory: ${rss} of ${this.#limitBytes} bytes used` };
  }
}

export const memoryCheckModule = (limitBytes: number): ContainerModule =>
  new ContainerModule(({ bind }) => {
    provide(bind(HealthCheck), {}, () => new MemoryCheck({ limitBytes }));
  });
