import type { TaskStart } from '@steppe/client';
import { errorMessage } from '@steppe/domain';
import type { Clock, Logger } from '@steppe/runtime';
import { Backoff, sleep } from '@steppe/runtime';
import type { Container, Engine } from '../engine/engine.js';

interface InspectDeps {
  readonly engine: Pick<Engine, 'inspect'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Inspects the container of an earlier agent. After a reboot it waits for the engine, which may start after the agent.
 * @returns `unknown` if the engine does not answer, so that the container may still run
 */
export async function inspectRecovered(
  containerId: string,
  { afterReboot, signal }: Pick<TaskStart, 'afterReboot' | 'signal'>,
  { engine, clock, logger }: InspectDeps,
): Promise<Container | undefined | 'unknown'> {
  const delays = new Backoff({ baseMs: 250, maxMs: 5_000 });
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await engine.inspect(containerId);
    } catch (error) {
      if (afterReboot !== true || signal === undefined || signal.aborted) return 'unknown';
      const fields = { container_id: containerId, error: errorMessage(error) };
      if (isFirst) logger.warn('waiting for the container engine after a reboot', fields);
      await sleep(clock, delays.next(), { signal }).catch(() => undefined);
    }
  }
}
