import type { MemberlistOptions } from '../memberlist/options.js';
import type { CoalesceTiming } from './coalescer.js';

/** Timers and limits of the serf layer. Durations are in milliseconds. */
export interface SerfTiming {
  /** Timeout for broadcasting a departure, also a forced one. Very large pools need more. Default: 5 s. */
  readonly broadcastTimeoutMs: number;
  /** How long this member keeps answering after it has announced its departure. Default: 1 s. */
  readonly leavePropagateDelayMs: number;
  /** Default: 15 s. */
  readonly reapIntervalMs: number;
  /** Default: 30 s. */
  readonly reconnectIntervalMs: number;
  /** How long a failed member is kept. Default: 24 h; Nomad: 72 h. */
  readonly reconnectTimeoutMs: number;
  /** How long a member that has left is kept. Default: 24 h. */
  readonly tombstoneTimeoutMs: number;
  /** A member that returns within this time after a failure counts as flapping. Default: 60 s. */
  readonly flapTimeoutMs: number;
  /** How long intents about unknown names, and removed names, are remembered. Default: 5 min. */
  readonly recentIntentTimeoutMs: number;
  /** Default: 30 s. */
  readonly queueCheckIntervalMs: number;
  /** Default: 128. */
  readonly queueDepthWarning: number;
  /** Default: 4096. */
  readonly maxQueueDepth: number;
  /**
   * If greater than 0, the limit of each queue is this or twice the number of members, whichever is larger. Default: 0.
   */
  readonly minQueueDepth: number;
  /** Default: 16. */
  readonly queryTimeoutMult: number;
  /**
   * Maximum size of a user event in bytes, up to 9216. Events larger than a datagram only spread by push/pull. Default:
   * 512.
   */
  readonly userEventMaxBytes: number;
  /** Default: off. serf agents use 3 s, with a quiet period of 1 s. */
  readonly memberCoalescing: CoalesceTiming;
  readonly userCoalescing: CoalesceTiming;
}

export interface SerfOptions extends Partial<SerfTiming> {
  /** Options of the failure detector, including this member's name. */
  readonly memberlist: MemberlistOptions;
  /** This member's tags, at most 512 bytes encoded. */
  readonly tags: Readonly<Record<string, string>>;
  /** Estimates round trips from probes. Default: yes. */
  readonly coordinates?: boolean;
  /** Lets the pool vote when another member claims the same name; the loser stops. Default: no, as in Nomad. */
  readonly resolveNameConflicts?: boolean;
  /** Rejoins the pool of the snapshot even after a deliberate departure. Default: no. */
  readonly rejoinAfterLeave?: boolean;
  /** Skips the events from before this member was created, and from before its first join. Default: yes. */
  readonly ignoreOldEvents?: boolean;
}

const HOUR_MS = 3_600_000;

const OFF: CoalesceTiming = Object.freeze({ quantumMs: 0, quietMs: 0 });

/** The defaults of serf, for any network. */
export const SERF_TIMING: SerfTiming = Object.freeze({
  broadcastTimeoutMs: 5_000,
  leavePropagateDelayMs: 1_000,
  reapIntervalMs: 15_000,
  reconnectIntervalMs: 30_000,
  reconnectTimeoutMs: 24 * HOUR_MS,
  tombstoneTimeoutMs: 24 * HOUR_MS,
  flapTimeoutMs: 60_000,
  recentIntentTimeoutMs: 5 * 60_000,
  queueCheckIntervalMs: 30_000,
  queueDepthWarning: 128,
  maxQueueDepth: 4096,
  minQueueDepth: 0,
  queryTimeoutMult: 16,
  userEventMaxBytes: 512,
  memberCoalescing: OFF,
  userCoalescing: OFF,
});
