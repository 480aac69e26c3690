import { backoffMs } from '@steppe/runtime/internal';
import { X509Certificate } from 'node:crypto';

/** Share of a lifetime over which agents that have joined together spread their renewals. */
const SPREAD = 0.05;
const MIN_PAUSE_MS = 1_000;
const MAX_RETRY_MS = 600_000;

export interface Validity {
  readonly fromMs: number;
  readonly toMs: number;
}

export function validityOf(pem: string | Buffer): Validity {
  const { validFrom, validTo } = new X509Certificate(pem);
  return { fromMs: Date.parse(validFrom), toMs: Date.parse(validTo) };
}

export const isValidAt = ({ fromMs, toMs }: Validity, nowMs: number): boolean => fromMs <= nowMs && nowMs < toMs;

/** When a certificate is due for renewal. @param jitter - from 0 to 1 */
export const dueAtMs = ({ fromMs, toMs }: Validity, jitter: number): number =>
  fromMs + (toMs - fromMs) * (0.5 + SPREAD * jitter);

/** The least time between two renewals, in case a wrong clock makes each new certificate seem due. */
export const pauseMs = ({ fromMs, toMs }: Validity): number => Math.max(MIN_PAUSE_MS, (toMs - fromMs) / 10);

/** The wait after consecutive failures. It stays short enough for several attempts before the certificate expires. */
export function retryMs(validity: Validity, failures: number, jitter: number): number {
  const longestMs = Math.min(MAX_RETRY_MS, pauseMs(validity));
  return backoffMs({ baseMs: MIN_PAUSE_MS, maxMs: longestMs }, failures, jitter);
}
