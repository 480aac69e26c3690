import { formatRfc3339, isSteppeError, parseGoDuration, parseRfc3339 } from '@steppe/values';
import { TEXT } from '../values/type.js';
import type { Value } from '../values/value.js';
import { stringArgument, textWithin } from './arguments.js';
import { formatDate, type ClockTime } from './date-format.js';
import { FunctionError, type HclFunction } from './hcl-function.js';

export const DATE_FUNCTIONS: Readonly<Record<string, HclFunction>> = {
  formatdate: {
    parameters: [
      { name: 'format', type: TEXT },
      { name: 'time', type: TEXT },
    ],
    returns: TEXT,
    call: (args, { budget }) => textWithin(budget, formatDate(stringArgument(args[0]), clockTimeAt(args, 1))),
  },
  timeadd: {
    parameters: [
      { name: 'timestamp', type: TEXT },
      { name: 'duration', type: TEXT },
    ],
    returns: TEXT,
    call: (args, { budget }) => {
      const { clock, zone } = clockTimeAt(args, 0);
      const sum = formatRfc3339(parseRfc3339(`${clock}Z`) + durationAt(args, 1));
      // Five-digit years start with a sign.
      if (!/^\d/.test(sum)) throw new FunctionError('the result is after the year 9999');
      return textWithin(budget, sum.slice(0, clock.length) + zone);
    },
  },
};

const PROBLEM = 'not a valid RFC3339 timestamp';

function clockTimeAt(args: readonly Value[], position: number): ClockTime {
  const source = stringArgument(args[position]);
  const [clock = ''] = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/.exec(source) ?? [];
  const [zone = ''] = /(?:Z|[+-]\d\d:\d\d)$/.exec(source) ?? [];
  if (/^\d{4}-\d\d-\d\d(?!T)/.test(source)) {
    throw new FunctionError(`${PROBLEM}: missing required time introducer 'T'`, position);
  }
  inWords(PROBLEM, position, () => parseRfc3339(source));
  return { clock, zone };
}

const durationAt = (args: readonly Value[], position: number): bigint =>
  inWords(undefined, undefined, () => parseGoDuration(stringArgument(args[position])));

/** Converts errors of parsers into errors of functions. */
function inWords<T>(words: string | undefined, position: number | undefined, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw isSteppeError(error) ? new FunctionError(words ?? error.message, position) : error;
  }
}
