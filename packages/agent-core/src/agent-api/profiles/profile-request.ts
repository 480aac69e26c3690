import { apiError, type AgentName, type Query } from '@steppe/http';
import type { ProfileFormat } from '@steppe/profiling';
import { parseProfileFormat, parseProfileInteger } from '@steppe/profiling/internal';
import { errorMessage, parseGoDuration } from '@steppe/values';
import { agentError } from '../../routes/errors.js';
import { targetQuery } from '../../routes/target-query.js';

export interface ProfileRequest {
  readonly name: string;
  readonly target: AgentName;
  readonly seconds: number;
  readonly debug: number;
  readonly gc: number;
  readonly format: ProfileFormat;
  readonly sinceMs: number | undefined;
  readonly durationMs: number | undefined;
}

export function parseProfiledAgent(query: Query): AgentName {
  const target = targetQuery(query);
  if (target.nodeId !== '' && target.serverId !== '') throw apiError('TARGETS_CONFLICT');
  return target;
}

export function parseProfileRequest(query: Query, name: string): ProfileRequest {
  if (name === '') throw agentError('PPROF_ROOT');
  return {
    name,
    target: parseProfiledAgent(query),
    // Nomad: these three parameters never fail; an invalid integer counts as 0.
    seconds: parseProfileInteger(query.get('seconds')),
    debug: parseProfileInteger(query.get('debug')),
    gc: parseProfileInteger(query.get('gc')),
    format: formatOf(query, name),
    sinceMs: periodOf(query, 'since', name),
    // Not `seconds`, which Nomad's clients send with every lookup.
    durationMs: periodOf(query, 'duration', name),
  };
}

/** The profile format, a parameter specific to Steppe. */
function formatOf(query: Query, name: string): ProfileFormat {
  const text = query.get('format');
  if (text === '') return 'pprof';
  if (name === 'cmdline' || name === 'trace') throw agentError('PROFILE_PARAMETER', 'format', name);
  return parseProfileFormat(text);
}

/** Parameters specific to Steppe: the profile that takes each, and its error. */
const PERIODS = {
  since: ['profile', 'PROFILE_SINCE_INVALID'],
  duration: ['allocs', 'PROFILE_DURATION_INVALID'],
} as const;

/** Returns the period in milliseconds. */
function periodOf(query: Query, parameter: keyof typeof PERIODS, name: string): number | undefined {
  const [profile, code] = PERIODS[parameter];
  const text = query.get(parameter);
  if (text === '') return undefined;
  if (name !== profile) throw agentError('PROFILE_PARAMETER', parameter, name);
  try {
    const ms = Number(parseGoDuration(text)) / 1e6;
    if (parameter === 'duration' && ms <= 0) throw new Error('it must be positive');
    return ms;
  } catch (error) {
    throw agentError(code, errorMessage(error));
  }
}
