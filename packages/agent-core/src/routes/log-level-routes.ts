import { defineRoute, json, type HttpRouteContribution, type Reply } from '@steppe/http';
import { AGENT_READ, AGENT_WRITE, decodedBody, decodeJsonObject } from '@steppe/http/internal';
import { AGENT } from '@steppe/http/schema';
import type { LogHub } from '@steppe/log-stream';
import { parseLogLevel, type Logger, type LogLevel } from '@steppe/runtime';
import { formatRfc3339, isSteppeError, msToNanoseconds, nanosecondsToMs, parseGoDuration } from '@steppe/values';
import { agentError } from './errors.js';
import { parseTarget } from './monitor/log-options.js';
import { LOGGING_AGENT } from './monitor/logging-agent.js';
import { LOG_LEVEL_REQUEST, LOG_SETTINGS } from './schemas/agent.js';

export interface LogLevelRoutesDeps {
  readonly hub: LogHub;
  readonly logger: Logger;
}

const DEFAULT_TTL = '10m';
const MAX_TTL_MS = 24 * 3_600_000;
const CHANGE_BODY = decodedBody(LOG_LEVEL_REQUEST, decodeChange);

/** `GET|PUT /v1/agent/log-level`, specific to Steppe: temporary log levels of single loggers. */
export class LogLevelRoutes implements HttpRouteContribution {
  readonly routes;
  readonly #hub: LogHub;

  constructor({ hub, logger }: LogLevelRoutesDeps) {
    this.#hub = hub;
    const common = {
      path: '/v1/agent/log-level',
      commonParameters: true,
      validateFirst: true,
      parameters: (query: Parameters<typeof parseTarget>[0]) => ({ target: parseTarget(query) }),
      answeredBy: { ...LOGGING_AGENT, acceptsEmptyName: false },
    } as const;
    this.routes = [
      defineRoute({
        ...common,
        methods: ['GET'],
        summary: 'Read the log level of an agent, and the temporary levels of single loggers.',
        describes: { query: AGENT, reply: LOG_SETTINGS },
        acl: AGENT_READ,
        handle: () => this.#levels(),
      }),
      defineRoute({
        ...common,
        methods: ['PUT', 'POST'],
        summary: 'Set a temporary log level for a logger and those below it.',
        body: CHANGE_BODY,
        describes: { query: AGENT, reply: LOG_SETTINGS },
        acl: AGENT_WRITE,
        handle: async (request) => {
          const { loggerName, level, ttlMs } = await CHANGE_BODY.read(request);
          if (level === undefined) hub.clearLoggerLevel(loggerName);
          else set(hub, loggerName, level, ttlMs);
          logger.info('logger level changed', {
            logger: loggerName,
            level: level ?? 'default',
            ...(level === undefined ? {} : { seconds: ttlMs / 1_000 }),
          });
          return this.#levels();
        },
      }),
    ];
  }

  #levels(): Reply {
    return json({
      Level: this.#hub.level.toUpperCase(),
      Loggers: this.#hub.loggerLevels.map(({ logger, level, expiresAt }) => ({
        Expires: formatRfc3339(msToNanoseconds(expiresAt)),
        Level: level.toUpperCase(),
        Logger: logger,
      })),
    });
  }
}

function set(hub: LogHub, logger: string, level: LogLevel, ttlMs: number): void {
  try {
    hub.setLoggerLevel(logger, level, ttlMs);
  } catch (error) {
    if (isSteppeError(error, 'LOGGER_LEVELS_FULL') || isSteppeError(error, 'LOGGER_NAME_INVALID')) {
      throw agentError('LOG_LEVEL_BODY_INVALID', error.message);
    }
    throw error;
  }
}

/** @throws BODY_EMPTY, BODY_INVALID, LOG_LEVEL_UNKNOWN, LOG_LEVEL_BODY_INVALID */
function decodeChange(body: Buffer) {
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
