import type { ApiRequest, Reply } from '@steppe/http';
import { FollowStream, type FeedDeps } from '@steppe/log-stream';
import {
  acceptedEncoding,
  CONTENT_TYPES,
  resumedAt,
  selectedRecords,
  type FollowParameters,
} from '@steppe/log-stream/internal';
import type { LogLevel } from '@steppe/runtime';
import { agentError } from '../../routes/errors.js';
import { invalidOption } from './follow-options.js';
import { pacedStream } from './paced-stream.js';

interface Parameters extends FollowParameters {
  readonly level: LogLevel;
  readonly json: boolean;
  readonly plain: boolean;
  readonly location: boolean;
}

/**
 * Replies to a live log request with Steppe's additional parameters; `undefined` if the request has none.
 * @throws LOG_OPTION_INVALID, LOG_RING_DISABLED
 */
export function followReply(request: ApiRequest<Parameters>, deps: FeedDeps): Reply | undefined {
  const { parameters } = request;
  const accepted = acceptedEncoding(request.header('accept'));
  const resumed = resumedAt(request.header('last-event-id'), invalidOption);
  if (!parameters.isExtended && accepted === undefined && resumed === undefined) return undefined;
  const { level, json, location, follow, tail = 0 } = parameters;
  const records = selectedRecords(parameters, resumed, deps.clock);
  // Starting at a sequence number also works without stored records, because the reader can detect missing ones.
  const wantsPast = !follow || records.start.kind === 'time' || tail > 0;
  if (wantsPast && deps.history === undefined) throw agentError('LOG_RING_DISABLED');
  const encoding = accepted ?? (parameters.plain ? 'plain' : 'frames');
  const log = new FollowStream({ ...records, level, json, location, encoding }, deps);
  return pacedStream(CONTENT_TYPES[encoding], (sink, options) => log.run(sink, options));
}
