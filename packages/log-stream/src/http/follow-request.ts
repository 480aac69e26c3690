import type { Clock } from '@steppe/runtime';
import type { FollowEncoding } from '../follow/item-writer.js';
import type { FeedOptions, FeedStart } from '../follow/log-feed.js';
import type { LogFilterOptions } from '../follow/log-filter.js';
import type { FollowParameters, InvalidParameter } from './follow-parameters.js';

export const CONTENT_TYPES: Readonly<Record<FollowEncoding, string>> = {
  frames: 'application/json',
  plain: 'text/plain',
  events: 'text/event-stream',
  ndjson: 'application/x-ndjson',
};

/** The first format in an `Accept` header that has sequence numbers. */
export function acceptedEncoding(accept: string): 'events' | 'ndjson' | undefined {
  for (const element of accept.split(',')) {
    const type = element.replace(/;.*/s, '').trim().toLowerCase();
    if (type === CONTENT_TYPES.events) return 'events';
    if (type === CONTENT_TYPES.ndjson) return 'ndjson';
  }
  return undefined;
}

/** Parses `Last-Event-ID`: the sequence number of the last record that the reader received. */
export function resumedAt(id: string, invalid: InvalidParameter): number | undefined {
  if (id === '') return undefined;
  if (!/^\d{1,16}$/.test(id) || !Number.isSafeInteger(Number(id))) {
    throw invalid('Last-Event-ID', `it must be the number of a record, got ${JSON.stringify(id)}`);
  }
  return Number(id);
}

/** The records that a request asks for. */
export function selectedRecords(
  parameters: FollowParameters,
  resumed: number | undefined,
  clock: Clock,
): LogFilterOptions & Pick<FeedOptions, 'start' | 'follow' | 'tail'> {
  const { tail, since: _since, isExtended: _isExtended, ...selection } = parameters;
  const start = startOf(parameters, resumed, clock);
  return { ...selection, start, ...(tail === undefined || resumed !== undefined ? {} : { tail }) };
}

function startOf({ since, tail, follow }: FollowParameters, resumed: number | undefined, clock: Clock): FeedStart {
  // A reader that reconnects continues after its last record, regardless of the other parameters.
  if (resumed !== undefined) return { kind: 'sequence', sequence: resumed + 1 };
  if (since === undefined) return { kind: follow || tail !== undefined ? 'now' : 'oldest' };
  return 'ago' in since ? { kind: 'time', unixMs: clock.now() - since.ago } : since;
}
