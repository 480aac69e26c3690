import { errorMessage, goQuote, parseGoDuration, type FlagTable, type FlagValues } from '@steppe/values';
import type { CliIo } from '../shared/cli-io.js';
import { UsageError } from '../shared/command.js';

export const RESTART_FLAGS = {
  'all-tasks': { kind: 'bool', usage: 'restart all tasks in order, including those that have finished' },
  'batch-size': {
    kind: 'string',
    value: 'count',
    usage: 'allocations to restart at a time, as a number or a percentage such as 25%; default 1',
  },
  'batch-wait': {
    kind: 'string',
    value: 'duration',
    usage: 'time to wait between batches, or "ask" to decide after each one; default: until the batch is healthy',
  },
  group: { kind: 'strings', usage: 'restart only allocations of this group; may be repeated' },
  task: { kind: 'strings', usage: 'restart only this task; may be repeated' },
  'no-shutdown-delay': { kind: 'bool', usage: 'with -reschedule: skip the shutdown delays of groups and tasks' },
  'on-error': {
    kind: 'string',
    oneOf: ['ask', 'fail'],
    usage: 'after an error, ask whether to continue, or fail; default ask',
  },
  reschedule: { kind: 'bool', usage: 'reschedule the allocations instead of restarting them in place' },
  yes: { kind: 'bool', usage: 'do not prompt, and continue after errors' },
} as const satisfies FlagTable;

/** How the allocations of a job are restarted. */
export interface RestartOptions {
  readonly groups: readonly string[];
  readonly tasks: readonly string[];
  readonly allTasks: boolean;
  readonly isRescheduling: boolean;
  readonly noShutdownDelay: boolean;
  /** Allocations per batch, out of `total`. */
  readonly batchSize: (total: number) => number;
  /** Nanoseconds between batches. */
  readonly batchWait: bigint | 'ask';
  /** Whether a batch that restarts in place must be healthy before the next. A wait that the user gives replaces that. */
  readonly awaitsHealth: boolean;
  readonly onError: 'ask' | 'fail' | 'continue';
}

/** @throws UsageError naming an invalid flag */
export function restartOptions(
  flags: FlagValues<typeof RESTART_FLAGS>,
  { isInputTerminal = false }: Pick<CliIo, 'isInputTerminal'>,
): RestartOptions {
  const tasks = flags.task ?? [];
  for (const other of ['reschedule', 'all-tasks'] as const) {
    if (flags[other] === true && tasks.length > 0) {
      throw new UsageError(`The -${other} option cannot be used with -task`);
    }
  }
  const given = flags['on-error'];
  if (given !== undefined && given !== 'ask' && given !== 'fail') {
    throw invalid('on-error', given, 'valid options are "ask" and "fail"');
  }
  const onError = given ?? (flags.yes === true ? 'continue' : 'ask');
  const wait = flags['batch-wait'] ?? '0s';
  for (const [flag, value] of [
    ['on-error', onError],
    ['batch-wait', wait],
  ] as const) {
    if (value === 'ask' && !isInputTerminal) {
      throw invalid(flag, value, '"ask" cannot be used when terminal is not interactive');
    }
  }
  return {
    groups: flags.group ?? [],
    tasks,
    allTasks: flags['all-tasks'] === true,
    isRescheduling: flags.reschedule === true,
    noShutdownDelay: flags['no-shutdown-delay'] === true,
    batchSize: batchSizeOf(flags['batch-size'] ?? '1'),
    batchWait: wait === 'ask' ? 'ask' : waitOf(wait),
    awaitsHealth: flags['batch-wait'] === undefined,
    onError,
  };
}

function batchSizeOf(text: string): RestartOptions['batchSize'] {
  const [, digits, percent] = /^(-?\d+)(%?)$/.exec(text) ?? [];
  if (digits === undefined) throw invalid('batch-size', text, 'batch size must be an integer or a percentage');
  const size = Number(digits);
  if (size <= 0) throw invalid('batch-size', text, 'number value must be greater than zero');
  return percent === '%' ? (total) => Math.ceil((total * size) / 100) : () => size;
}

function waitOf(text: string): bigint {
  let wait: bigint;
  try {
    wait = parseGoDuration(text);
  } catch (error) {
    throw invalid('batch-wait', text, errorMessage(error));
  }
  if (wait < 0n) throw invalid('batch-wait', text, 'it must not be negative');
  return wait;
}

const invalid = (flag: string, value: string, problem: string): UsageError =>
  new UsageError(`Invalid -${flag} value ${goQuote(value)}: ${problem}`);
