import { bytes, Query, type Reply } from '@steppe/http';
import { formatProfile, type Frame, type StackProfile } from '@steppe/profiling';
import { parseProfileFormat, parseProfileInteger, profileHeaders, textRecords } from '@steppe/profiling/internal';

const STACK_PATH = /^\/v1\/agent\/pprof\/(block|goroutine)(?:\?|$)/;

/** Whether a request asks for a profile that the stack of a stuck agent can answer. */
export const asksForStack = (url: string): boolean => STACK_PATH.test(url);

/** Answers a request for a profile with the stack of a stuck agent, in that agent's place. */
export async function stackReply(
  url: string,
  { stack, stalledMs, nowMs }: { readonly stack: readonly Frame[]; readonly stalledMs: number; readonly nowMs: number },
): Promise<Reply> {
  const [head = '', kind = ''] = STACK_PATH.exec(url) ?? [];
  const query = new Query(url.slice(head.length));
  const comment = `the agent has been stalled for ${Math.round(stalledMs / 1_000)}s, so this profile has only its current stack`;
  const count = { type: kind === 'block' ? 'contentions' : 'goroutine', unit: 'count' };
  const values = kind === 'block' ? [1, stalledMs * 1e6] : [1];
  const profile: StackProfile = {
    sampleTypes: kind === 'block' ? [count, { type: 'delay', unit: 'nanoseconds' }] : [count],
    periodType: count,
    period: 1,
    timeMs: nowMs,
    durationMs: 0,
    comments: [comment],
    samples: [{ stack, values, labels: { thread: 'main' } }],
  };
  const title = kind === 'block' ? '--- contention:\ncycles/second=1000000000' : 'goroutine profile: total 1';
  const format = parseProfileFormat(query.get('format') || 'pprof');
  const isText = parseProfileInteger(query.get('debug')) > 0 || format === 'cpuprofile';
  const text = `${title}\n# ${comment}\n${textRecords(profile.samples, () => values.toReversed().join(' '))}`;
  const result = isText
    ? ({ bytes: Buffer.from(text), contentKind: 'text' } as const)
    : await formatProfile(profile, format, kind);
  // The function names in the reply come from a node, which must not be able to run scripts in this server's origin.
  return bytes(result.bytes, { ...profileHeaders(result), 'Content-Security-Policy': 'sandbox allow-scripts' });
}
