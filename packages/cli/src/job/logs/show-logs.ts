import type { ApiClient } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { abortable, AbortScope } from '@steppe/runtime/internal';
import type { FlagTable, FlagValues } from '@steppe/values';
import { withErrorPrefix } from '@steppe/values/internal';
import { keepWatching } from '#workstation';
import { TAIL_FLAGS, type StartPosition } from '../../alloc/tail.js';
import { wantsColour } from '../../format/level-colours.js';
import type { CliIo } from '../../shared/cli-io.js';
import type { CLIENT_FLAGS } from '../../shared/command.js';
import { untilInterrupted } from '../../shared/until-interrupted.js';
import { LogChanges } from './log-changes.js';
import { createLogOutput } from './log-output.js';
import { LogRequests } from './log-requests.js';
import type { LogSelection, LogSource } from './log-sources.js';
import { TaskLog } from './task-log.js';

export const LOG_FLAGS = {
  ...TAIL_FLAGS,
  f: { kind: 'bool', usage: 'follow the logs, and those of new allocations, until interrupted' },
  stdout: { kind: 'bool', usage: 'show only standard output' },
  stderr: { kind: 'bool', usage: 'show only standard error' },
  timestamps: {
    kind: 'bool',
    usage: 'begin each line with the time at which it was written, in UTC, if that is known',
  },
} as const satisfies FlagTable;

type Flags = FlagValues<typeof CLIENT_FLAGS & typeof LOG_FLAGS>;
export type Sources = ReadonlyMap<string, LogSource>;

interface Logs {
  readonly start: StartPosition;
  readonly initial: Sources;
  /** What to say if there are none. */
  readonly ifEmpty: string;
  readonly watch: (options: { readonly signal: AbortSignal }) => AsyncIterable<Sources>;
}

export const logTypes = (flags: Flags): LogSelection['types'] =>
  (['stdout', 'stderr'] as const).filter((type) => flags[type] ?? (flags.stdout !== true && flags.stderr !== true));

/** Prints or follows any number of logs. @returns the exit code */
export async function showLogs(
  client: ApiClient,
  { flags, io }: { readonly flags: Flags; readonly io: CliIo },
  { start, initial, ifEmpty, watch }: Logs,
): Promise<number> {
  if (initial.size === 0) {
    if (flags.f !== true) throw new Error(ifEmpty);
    io.writeError(`==> ${ifEmpty}; waiting\n`);
  }
  const { timestamps = false } = flags;
  const requests = new LogRequests(client, { timestamps });
  const clock = new SystemClock();
  const changes = new LogChanges(requests, clock);
  const show = async (scope: AbortScope): Promise<number> => {
    const { signal } = scope;
    const open = (source: LogSource, from: StartPosition | undefined): TaskLog =>
      new TaskLog(source, from, {
        requests,
        changes,
        clock,
        signal,
        output: createLogOutput(source, io, { isColoured: wantsColour(flags, io), timestamps }),
      });
    if (flags.f !== true) {
      const results = await Promise.all([...initial.values()].map((source) => open(source, start).print()));
      return results.every(Boolean) ? 0 : 1;
    }
    const logs = new FollowedLogs(scope);
    logs.update(initial, (source) => open(source, start));
    const watching = keepWatching(watch, (latest) => logs.update(latest, (source) => open(source, undefined)), {
      say: (line) => io.writeError(`${line}\n`),
      signal,
    });
    try {
      await abortable(watching, signal);
    } finally {
      await logs.stop();
    }
    return 0;
  };
  const code = await untilInterrupted(io, (interrupted) => {
    const scope = new AbortScope({ signals: [interrupted] });
    return withErrorPrefix('Error reading logs: ', () => show(scope)).finally(() => scope.abort());
  });
  return code ?? 0;
}

/** Follows each log for as long as the servers list its allocation. The first error aborts the scope. */
class FollowedLogs {
  readonly #scope: AbortScope;
  readonly #logs = new Map<string, { readonly log: TaskLog; readonly done: Promise<void> }>();

  constructor(scope: AbortScope) {
    this.#scope = scope;
  }

  update(sources: Sources, open: (source: LogSource) => TaskLog): void {
    for (const [key, { log }] of this.#logs) log.update(sources.get(key));
    for (const [key, source] of sources) {
      if (this.#logs.has(key)) continue;
      const log = open(source);
      const done = log.follow().then(
        () => void this.#logs.delete(key),
        (error: unknown) => this.#scope.abort(error),
      );
      this.#logs.set(key, { log, done });
    }
  }

  /** Resolves when unfinished lines have been printed. */
  async stop(): Promise<void> {
    this.#scope.abort();
    await Promise.all([...this.#logs.values()].map(({ done }) => done));
  }
}
