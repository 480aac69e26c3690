import { SeededRandom, SimClock } from '@steppe/testing';
import { SimCluster, type SimClusterOptions } from '../simulation/sim-cluster.js';

/** Maximum number of timers per step, enough for a thousand members in a storm of messages. */
const MAX_EVENTS = 50_000_000;

/** Starts members `n0`, `n1`, … separately. */
export function startCluster(options: SimClusterOptions): Promise<SimCluster> {
  return SimCluster.start(options, {
    clock: new SimClock(undefined, { maxEvents: MAX_EVENTS }),
    seeded: (seed) => new SeededRandom(seed),
  });
}

/**
 * Starts members that all join the first one, and waits until they all know each other and their broadcast queues are
 * empty.
 */
export async function convergedCluster(options: SimClusterOptions, withinMs = 90_000): Promise<SimCluster> {
  const cluster = await startCluster(options);
  await cluster.joinAll();
  await cluster.advanceUntil(() => cluster.isConverged() && cluster.isQuiet(), withinMs);
  return cluster;
}
