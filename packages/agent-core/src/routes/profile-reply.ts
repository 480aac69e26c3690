import { bytes, type Reply } from '@steppe/http';
import type { ProfileResult } from '@steppe/profiling';
import { profileHeaders } from '@steppe/profiling/internal';

/** Proxies commonly allow 4 KiB for all headers of a response. */
const MAX_COMMENTS_LENGTH = 2_000;

/** Creates the reply for a profile. Comments that its format has no place for are in a header, separated by tabs. */
export function profileReply(result: ProfileResult): Reply {
  const comments = (result.comments ?? []).map((comment) => comment.replaceAll(/[^ -~]/g, '?')).join('\t');
  return bytes(result.bytes, {
    ...profileHeaders(result),
    ...(comments !== '' && { 'X-Steppe-Profile-Comments': comments.slice(0, MAX_COMMENTS_LENGTH) }),
  });
}
