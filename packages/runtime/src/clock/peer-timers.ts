import type { Clock, Timer } from './clock.js';

type TimerSource = Pick<Clock, 'monotonic' | 'setTimer'>;

/** A timer that fires with less delay than this shows that the process was idle. */
const LATE_MS = 1;
/**
 * The extra turns of the event loop that a late timer waits. A request may be sent only in the next turn, and each
 * round trip of a handshake takes another.
 */
const GRACE_TURNS = 4;

/**
 * Timers for the time in which a peer must answer. Node.js runs timers before it reads sockets, so a busy process would
 * blame the peer for a reply that has long arrived. A timer that fires late therefore waits for a few more turns of the
 * event loop. It is also extended by its delay, up to its own length, because the request may have been sent late. Do
 * not use these timers for expiries that guard safety, such as that of a lease.
 * @param maxMakeUpMs - limits the extension further, for a caller that allows for stalls itself
 */
export function peerTimers(clock: TimerSource, maxMakeUpMs = Number.POSITIVE_INFINITY): Pick<Clock, 'setTimer'> {
  return { setTimer: (ms, callback) => setPeerTimer(clock, ms, Math.min(ms, maxMakeUpMs), callback) };
}

function setPeerTimer(clock: TimerSource, ms: number, makeUpMs: number, callback: () => void): Timer {
  let creditMs = Math.max(0, makeUpMs);
  let dueMs = clock.monotonic() + Math.max(0, ms);
  const reallyDueMs = performance.now() + ms;
  let turns = 0;
  const check = (): void => {
    const nowMs = clock.monotonic();
    const lateMs = Math.max(0, nowMs - dueMs);
    // When a fake clock in a test jumps past the deadline, the process has not been busy, so the timer does not count
    // as late.
    if (turns === 0 ? lateMs < LATE_MS || performance.now() < reallyDueMs : turns === GRACE_TURNS) {
      callback();
      return;
    }
    const waitMs = Math.min(lateMs, creditMs);
    turns += 1;
    creditMs -= waitMs;
    dueMs = nowMs + waitMs;
    timer = clock.setTimer(waitMs, check);
  };
  let timer = clock.setTimer(ms, check);
  return { cancel: () => timer.cancel() };
}
