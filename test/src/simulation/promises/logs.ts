// The servers log what has happened, and warn only of real trouble.
import type { LogFields } from '@steppe/runtime';
import { NODES } from '@steppe/state/internal';
import { jobIn } from '../rows.js';
import { STORAGE_FAULT } from '../storage.js';
import { MINUTE } from '../time.js';
import { expectThat, LULL_MS, type View } from './ledger.js';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export const DRAINED = 'node drain complete';
export const LAUNCHED = 'launched periodic job';

/** These warnings follow from faults of nodes and of the storage system. */
const OUTSIDE_TROUBLE =
  /^(node TTL expired|failed to reconcile CSI attachment|failed to record the capabilities of CSI plugins)/;

export function checkLog(view: View, level: LogLevel, message: string, fields: LogFields): void {
  const { state, ledger, region } = view;
  const line = `${message} ${JSON.stringify(fields)}`;
  const isStorageFault = line.includes(STORAGE_FAULT);
  expectThat(level !== 'error' || isStorageFault || isInterrupted(view), 'the servers log no errors', line);
  const isTrue = (): boolean => {
    if (level === 'warn')
      return isStorageFault || OUTSIDE_TROUBLE.test(message) || hasFailedLately(view) || isInterrupted(view);
    if (message === DRAINED) return ledger.unlogged.delete(`${DRAINED} ${String(fields['node_id'])}`);
    if (message === LAUNCHED) return ledger.unlogged.delete(`${LAUNCHED} ${String(fields['child'])}`);
    if (message.startsWith('skipped launch'))
      return jobIn(state, String(fields['job']))?.periodic?.prohibitOverlap !== false;
    const node = state.get(NODES, String(fields['node_id']));
    return !message.startsWith('marking node as ineligible') || node === undefined || ledger.keptOut.has(node.id);
  };
  expectThat(isTrue() || region.leader === undefined, 'the log is true', line);
}

/** Work that is under way fails when its server stops leading, or when the next leader refuses it. */
const isInterrupted = ({ region }: View): boolean =>
  [region.deposedAtMs, region.regainedAtMs].some((atMs) => Math.abs(region.nowMs - atMs) < LULL_MS);

const hasFailedLately = ({ region }: View): boolean => region.nowMs - region.failedWriteAtMs < 10 * MINUTE;

/** A server that dies, or gets no reply from its storage, does not learn of its own write. */
export function checkLogged({ ledger, region }: View): void {
  for (const [line, atMs] of ledger.unlogged)
    expectThat(
      Math.max(region.electedAtMs, region.failedWriteAtMs + MINUTE) >= atMs,
      'the log is true',
      `no "${line}"`,
    );
}
