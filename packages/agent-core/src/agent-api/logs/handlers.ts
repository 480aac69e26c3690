import { json, type ApiRequest, type Reply } from '@steppe/http';
import type { StreamSlots } from '@steppe/http/internal';
import { MonitorStream, type LogExporter, type LogHub, type LogStream } from '@steppe/log-stream';
import type { Clock, Logger, LogLevel } from '@steppe/runtime';
import { formatRfc3339, isSteppeError, msToNanoseconds } from '@steppe/values';
import { agentError } from '../../routes/errors.js';
import type { HandlersOf } from '../resource.js';
import type { LOGS_API } from './contract.js';
import type { parseFollow } from './follow-options.js';
import { followReply } from './follow-request.js';
import { CHANGE_BODY } from './level-change.js';
import type { parseExport, parseMonitor } from './log-options.js';
import { pacedStream } from './paced-stream.js';

interface LogHandlersDeps {
  readonly log: LogStream;
  readonly exporter: LogExporter;
  readonly slots: StreamSlots;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class LogHandlers implements HandlersOf<typeof LOGS_API> {
  readonly #deps: LogHandlersDeps;

  constructor(deps: LogHandlersDeps) {
    this.#deps = deps;
  }

  async monitor(request: ApiRequest<ReturnType<typeof parseMonitor> & ReturnType<typeof parseFollow>>): Promise<Reply> {
    const { log, slots, clock } = this.#deps;
    const { hub, history } = log;
    const follow = followReply(request, { hub, clock, history });
    await slots.take(request);
    if (follow !== undefined) return follow;
    const { level, json: isJson, plain, location } = request.parameters;
    const monitor = new MonitorStream({ level, json: isJson, plain, location }, { hub, clock });
    return pacedStream(contentType(plain), (sink, options) => monitor.run(sink, options));
  }

  async export(request: ApiRequest<ReturnType<typeof parseExport>>): Promise<Reply> {
    const { source, request: wanted, plain } = request.parameters;
    await this.#deps.slots.take(request);
    const log = await this.#deps.exporter.open(source, wanted, { signal: request.signal });
    return pacedStream(contentType(plain), (sink, options) => log.run(sink, { ...options, plain }));
  }

  readLevels(): Reply {
    const { hub } = this.#deps.log;
    return json({
      Level: hub.level.toUpperCase(),
      Loggers: hub.loggerLevels.map(({ logger, level, expiresAt }) => ({
        Expires: formatRfc3339(msToNanoseconds(expiresAt)),
        Level: level.toUpperCase(),
        Logger: logger,
      })),
    });
  }

  async setLevel(request: ApiRequest): Promise<Reply> {
    const { log, logger } = this.#deps;
    const { loggerName, level, ttlMs } = await CHANGE_BODY.read(request);
    if (level === undefined) log.hub.clearLoggerLevel(loggerName);
    else setLoggerLevel(log.hub, loggerName, level, ttlMs);
    logger.info('logger level changed', {
      logger: loggerName,
      level: level ?? 'default',
      ...(level === undefined ? {} : { seconds: ttlMs / 1_000 }),
    });
    return this.readLevels();
  }
}

const contentType = (plain: boolean): string => (plain ? 'text/plain' : 'application/json');

function setLoggerLevel(hub: LogHub, logger: string, level: LogLevel, ttlMs: number): void {
  try {
    hub.setLoggerLevel(logger, level, ttlMs);
  } catch (error) {
    if (isSteppeError(error, 'LOGGER_LEVELS_FULL') || isSteppeError(error, 'LOGGER_NAME_INVALID')) {
      throw agentError('LOG_LEVEL_BODY_INVALID', error.message);
    }
    throw error;
  }
}
