import type { Clock } from '../clock/clock.js';
import { TokenBucket, type Rate } from '../waiting/token-bucket.js';
import type { LogFields, Logger, RecordLevel } from './logger.js';

const RATE: Rate = { burst: 100, perSecond: 0.1 };
const MAX_FIELD_LENGTH = 2_048;
/** Messages are constant texts. If they are not, further ones share a budget. */
const MAX_MESSAGES = 256;

interface Budget {
  readonly bucket: TokenBucket;
  suppressed: number;
}

/**
 * A logger for records that outsiders can cause. It truncates long fields, and limits the rate of each message from `info`
 * upwards, together with its children. The next record of a message counts the dropped ones in `suppressed`.
 */
export function rateLimitedLogger(root: Logger, clock: Clock, rate: Rate = RATE): Logger {
  const budgets = new Map<string, Budget>();
  const admit = (message: string): LogFields | undefined => {
    const key = budgets.size < MAX_MESSAGES || budgets.has(message) ? message : '';
    const budget = budgets.get(key) ?? { bucket: new TokenBucket(rate, clock), suppressed: 0 };
    budgets.set(key, budget);
    if (!budget.bucket.tryTake()) {
      budget.suppressed += 1;
      return undefined;
    }
    const { suppressed } = budget;
    budget.suppressed = 0;
    return suppressed === 0 ? {} : { suppressed };
  };
  const wrap = (logger: Logger): Logger => {
    const log = (level: RecordLevel, message: string, fields: LogFields = {}): void => {
      if (!logger.isEnabled(level)) return;
      const added = level === 'trace' || level === 'debug' ? {} : admit(message);
      if (added !== undefined) logger[level](message, { ...truncateFields(fields), ...added });
    };
    return {
      name: logger.name,
      faults: logger.faults,
      trace: (message, fields) => log('trace', message, fields),
      debug: (message, fields) => log('debug', message, fields),
      info: (message, fields) => log('info', message, fields),
      warn: (message, fields) => log('warn', message, fields),
      error: (message, fields) => log('error', message, fields),
      isEnabled: (level) => logger.isEnabled(level),
      named: (name) => wrap(logger.named(name)),
      with: (fields) => wrap(logger.with(truncateFields(fields))),
    };
  };
  return wrap(root);
}

function truncateFields(fields: LogFields): LogFields {
  let result = fields;
  for (const [name, value] of Object.entries(fields)) {
    const text = value instanceof Error ? value.message : value;
    if (typeof text !== 'string' || text.length <= MAX_FIELD_LENGTH) continue;
    // A copy, because a slice would keep the whole text in memory.
    result = { ...result, [name]: Buffer.from(`${text.slice(0, MAX_FIELD_LENGTH)}…`).toString() };
  }
  return result;
}
