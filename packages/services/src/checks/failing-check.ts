import type { UntimedEvent } from '@steppe/client';
import { checkDetails, SLOW_RESULT, type FailingCheck } from '@steppe/domain/internal';
import type { WatchedCheck } from './watched-check.js';

/** Whether a check allows its allocation to be healthy. */
export function isAcceptable({ check, state }: WatchedCheck): boolean {
  if (check.onUpdate === 'ignore') return state !== 'pending';
  return state === 'passing' || (state === 'warning' && check.onUpdate === 'ignore_warnings');
}

const CONNECTION_PROBLEMS: readonly (readonly [RegExp, string])[] = [
  [/ECONNREFUSED/, 'connection refused'],
  [/ECONNRESET/, 'connection reset'],
  [/E(?:HOST|NET)UNREACH/, 'address unreachable'],
  [/timed out/, 'timed out'],
  [/certificate/, 'certificate not accepted'],
];

/**
 * Describes a check for task events. The result comes from a fixed vocabulary: the output may hold secrets, and events are stored
 * in the state and have more readers than the results of checks.
 */
export const failingCheck = (watched: WatchedCheck): FailingCheck => ({
  name: watched.check.name,
  service: watched.result.service,
  result: resultOf(watched),
});

function resultOf({ check, state, isSlow, result: { statusCode = 0, output = '' } }: WatchedCheck): string {
  if (state === 'pending') return 'no result yet';
  if (isSlow === true) return SLOW_RESULT;
  if (statusCode !== 0) return `HTTP ${statusCode}`;
  if (check.type === 'script') return 'the command has failed';
  return CONNECTION_PROBLEMS.find(([pattern]) => pattern.test(output))?.[1] ?? '';
}

/** Names a check in the details of an event, whose texts stay Nomad's. */
export const withCheck = (event: UntimedEvent, check: WatchedCheck, jobVersion: number): UntimedEvent => ({
  ...event,
  details: { ...event.details, ...checkDetails(failingCheck(check), jobVersion) },
});
