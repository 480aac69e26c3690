import { bytes, type Reply } from '@steppe/http';
import type { ProfileResult } from '@steppe/profiling';
import { profileHeaders } from '@steppe/profiling/internal';

/** Creates the reply for a profile. */
export const profileReply = (result: ProfileResult): Reply => bytes(result.bytes, profileHeaders(result));
