import type { Clock, Timer } from './clock.js';

type TimerSource = Pick<Clock, 'monotonic' | 'setTimer'>;

/** A timer that is less late than this has found the process waiting for input. */
const LATE_MS = 1;
/** A request may leave only in the next turn, and each round trip of a handshake takes another. */
const GRACE_TURNS = 4;

/**
 * Timers for the time in which a peer must answer. Node.js runs timers before it reads sockets, so a busy process would
 * blame the peer for a reply that has long arrived. A timer that fires late therefore waits for a few more turns of the
 * event loop. It also makes up for the delay, by at most its own length, because the request may have left late. Not for
 * expiries that guard safety, such as that of a lease.
 * @param maxMakeUpMs - limits that further, for a caller that allows for stalls itself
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
    // A test's clock that jumps past the deadline has not kept the process busy.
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
