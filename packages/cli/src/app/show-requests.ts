import type { ApiClient, AppRequests } from '@steppe/api';
import { readRequests, type AppState } from '@steppe/apps/internal';
import { sleep, SystemClock } from '@steppe/runtime';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import { keepWatching } from '#workstation';
import type { CliIo } from '../shared/cli-io.js';
import { untilInterrupted } from '../shared/until-interrupted.js';

interface Selection {
  readonly app: AppState;
  /** The number of earlier requests to print, or `undefined` for all. */
  readonly lines: number | undefined;
  readonly follows: boolean;
}

const POLL_MS = 1_000;
const GAP_REASON = 'the ingress has restarted, fallen behind or failed to record some';

/** Prints or follows the requests of an app. @returns the exit code */
export async function showRequests(client: ApiClient, { app, lines, follows }: Selection, io: CliIo): Promise<number> {
  const say = (line: string): void => io.writeError(`${line}\n`);
  const print = (page: AppRequests, notes: readonly string[]): void => {
    for (const note of notes) say(`==> ${note}`);
    io.writeOut(page.Lines.map(formatLine).join(''));
  };
  await untilInterrupted(io, async (signal) => {
    let last = await withErrorPrefix('Error reading requests: ', () =>
      readRequests(client, app, lines === undefined ? {} : { limit: lines }, { signal }),
    );
    print(last, firstNotes(last));
    if (!follows) return;
    async function* poll(): AsyncGenerator<AppRequests> {
      for (;;) {
        await io.written();
        await sleep(new SystemClock(), POLL_MS, { signal });
        yield await readRequests(client, app, { after: last.Cursor }, { signal });
      }
    }
    const onPage = (page: AppRequests): void => {
      print(page, laterNotes(page, last));
      last = page;
    };
    await keepWatching(poll, onPage, { say, signal });
  });
  return 0;
}

function firstNotes({ Lines: [first], Skipped, MissedMs, StartedMs }: AppRequests): readonly string[] {
  const since = new Date(Math.max(MissedMs, StartedMs)).toISOString();
  if (first === undefined) return Skipped === 0 ? [`No requests since ${since}`] : [];
  return MissedMs >= first.TimeMs ? [`Requests before ${since} may be missing, because ${GAP_REASON}`] : [];
}

const laterNotes = ({ Skipped, MissedMs, StartedMs }: AppRequests, last: AppRequests): readonly string[] => [
  ...(MissedMs === last.MissedMs && StartedMs === last.StartedMs
    ? []
    : [`Requests may be missing here, because ${GAP_REASON}`]),
  ...(Skipped === 0 ? [] : [`${Skipped} requests came too fast to be shown`]),
];

const formatLine = ({ TimeMs, Method, Host, Path, Status, DurationMs }: AppRequests['Lines'][number]): string =>
  `${oneLine(`${new Date(TimeMs).toISOString()} ${Status} ${DurationMs.toFixed(1).padStart(7)} ms ${Method} ${Host} ${Path}`)}\n`;
