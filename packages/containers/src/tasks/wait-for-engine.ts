import type { TaskStart } from '@steppe/client';
import { Backoff, sleep, type Clock } from '@steppe/runtime';
import { errorMessage } from '@steppe/values';
import type { Engine } from '../engine/engine.js';

const PING_TIMEOUT_MS = 10_000;

/**
 * After a reboot, waits for the engine, which may start after the agent.
 * @returns `false` if the signal aborts first
 */
export async function waitForEngine(
  { afterReboot, report, signal }: Pick<TaskStart, 'afterReboot' | 'report' | 'signal'>,
  { engine, clock }: { readonly engine: Pick<Engine, 'ping'>; readonly clock: Clock },
): Promise<boolean> {
  if (afterReboot !== true || signal === undefined) return true;
  const delays = new Backoff({ baseMs: 250, maxMs: 5_000 });
  for (let isFirst = true; isFirst || !signal.aborted; isFirst = false) {
    try {
      await engine.ping({ timeoutMs: PING_TIMEOUT_MS });
      return true;
    } catch (error) {
      if (isFirst && !signal.aborted) report?.(`Waiting for the container engine: ${errorMessage(error)}`);
      await sleep(clock, delays.next(), { signal }).catch(() => undefined);
    }
  }
  return false;
}
