import { budget } from './connections/shared-budget.js';
import { runWhileVisible } from './while-visible.js';

/**
 * Runs a stream while the page is visible and has a connection for it. If all tabs together have more streams than
 * connections, they take turns of a few seconds.
 * @param run - opens one stream; called again for each turn. Its signal aborts when the turn is over
 * @param end - ends it for good
 */
export function runWhileConnected(run: (signal: AbortSignal) => void, end: AbortSignal): void {
  runWhileVisible((visible) => budget.claim('stream', run, visible), end);
}
