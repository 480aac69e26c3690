import { decodedBody, decodeJsonObject } from '@steppe/http/internal';
import { parseLogLevel, type LogLevel } from '@steppe/runtime';
import { nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { agentError } from '../../routes/errors.js';
import { LOG_LEVEL_REQUEST } from '../../routes/schemas/agent.js';

export interface LevelChange {
  readonly loggerName: string;
  /** `undefined` restores the agent's level. */
  readonly level: LogLevel | undefined;
  readonly ttlMs: number;
}

const DEFAULT_TTL = '10m';
const MAX_TTL_MS = 24 * 3_600_000;

export const CHANGE_BODY = decodedBody(LOG_LEVEL_REQUEST, decodeChange);

/** @throws BODY_EMPTY, BODY_INVALID, LOG_LEVEL_UNKNOWN, LOG_LEVEL_BODY_INVALID */
function decodeChange(body: Buffer): LevelChange {
  const fields = decodeJsonObject(body);
  const text = (name: string, fallback: string): string => {
    const value = fields.get(name.toLowerCase()) ?? fallback;
    if (typeof value === 'string') return value;
    throw agentError('LOG_LEVEL_BODY_INVALID', `${name} must be a string, got ${JSON.stringify(value)}`);
  };
  const levelText = text('Level', '');
  const level = levelText === '' ? undefined : parseLogLevel(levelText);
  if (level === undefined && levelText !== '') throw agentError('LOG_LEVEL_UNKNOWN', levelText);
  return { loggerName: text('Logger', ''), level, ttlMs: parseTtl(text('TTL', DEFAULT_TTL)) };
}

function parseTtl(text: string): number {
  let ms = 0;
  try {
    ms = nanosecondsToMs(parseGoDuration(text));
  } catch {
    // Reported below, like a duration out of range.
  }
  if (ms > 0 && ms <= MAX_TTL_MS) return ms;
  throw agentError('LOG_LEVEL_BODY_INVALID', `TTL must be a duration from 1ms to 24h, got ${JSON.stringify(text)}`);
}
