import type { MemberlistTiming } from '../memberlist/options.js';
import { suspicionBounds, suspicionTimeoutMs } from '../memberlist/suspicion.js';

/** When a member that has stopped answering should be detected, in milliseconds after its failure. */
export interface ExpectedDetection {
  /** If it is probed immediately and all required confirmations arrive immediately. */
  readonly earliestMs: number;
  /** On average. */
  readonly typicalMs: number;
  /** If it is probed last in the round, by the only member that ever suspects it. */
  readonly latestMs: number;
}

/**
 * Expected time until the first member declares a dead one dead, according to SWIM and Lifeguard, without packet loss.
 * The first probe comes after `1 / (1 - (1 - 1/(n-1))^(n-1))` intervals on average, about 1.58. Its verdict takes one
 * interval. Further accusers follow at one per interval, and each shortens the suspicion.
 * @param n - number of members, including the dead one; at least 2
 */
export function expectedDetection(
  n: number,
  options: Pick<MemberlistTiming, 'probeIntervalMs' | 'suspicionMult' | 'suspicionMaxTimeoutMult'>,
): ExpectedDetection {
  const { probeIntervalMs } = options;
  const bounds = suspicionBounds(n, options);
  const others = n - 1;
  const firstProbeMs = probeIntervalMs / (1 - (1 - 1 / others) ** others);
  let confirmed = 0;
  while (
    confirmed < bounds.confirmations &&
    suspicionTimeoutMs(bounds, confirmed) > (confirmed + 1) * probeIntervalMs
  ) {
    confirmed += 1;
  }
  const suspicionMs = Math.max(suspicionTimeoutMs(bounds, confirmed), confirmed * probeIntervalMs);
  return {
    earliestMs: probeIntervalMs + bounds.minMs,
    typicalMs: firstProbeMs + probeIntervalMs + suspicionMs,
    latestMs:
      (2 * others - 1) * probeIntervalMs + probeIntervalMs + (bounds.confirmations === 0 ? bounds.minMs : bounds.maxMs),
  };
}

/**
 * Expected time for a broadcast to reach all members: the rounds of a push epidemic (`log(n) / log(1 + fanout)` to
 * spread, `ln(n) / fanout` for the last members), multiplied by the gossip interval.
 */
export function expectedDisseminationMs(
  n: number,
  { gossipNodes, gossipIntervalMs }: Pick<MemberlistTiming, 'gossipNodes' | 'gossipIntervalMs'>,
): number {
  return (Math.log(n) / Math.log(1 + gossipNodes) + Math.log(n) / gossipNodes) * gossipIntervalMs;
}
