import type { AgentMember } from '@steppe/api';
import { homeRegion, region } from './region.js';
import type { Live } from './live-query.js';
import { useLive } from './use-live.js';

/** The servers of the region that the page shows. The pool has those of all regions. */
export function useMembers(): Live<readonly AgentMember[]> {
  const { value, ...live } = useLive('/v1/agent/members');
  const shown = region === '' ? homeRegion : region;
  return { ...live, value: value?.Members.filter(({ Tags }) => Tags?.['region'] === shown) };
}
