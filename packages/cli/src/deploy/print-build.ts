import type { Report } from '@steppe/apps/internal';
import { eventPrinter } from '../app/event-printer.js';
import type { CliIo } from '../shared/cli-io.js';

const KEPT_CHARACTERS = 1024 * 1024;
const SHOWN_LINES = 3;

/** Prints the events of a build. Unless a script fails or the user asks for more, only the end of its output is shown. */
export async function printBuild<T>(io: CliIo, isVerbose: boolean, build: (report: Report) => Promise<T>): Promise<T> {
  // The standard output may be a job file.
  const print = eventPrinter({ ...io, writeOut: io.writeError }, isVerbose);
  // Latin-1 keeps the bytes.
  let held = '';
  const release = (count: number): void => {
    const lines = held.split('\n').filter((line) => count === Infinity || line.trim() !== '');
    if (lines.length > count) io.writeError('… (-verbose shows the whole output)\n');
    if (held !== '') io.writeError(Buffer.from(`${lines.slice(-count).join('\n')}\n`, 'latin1'));
    held = '';
  };
  try {
    return await build((event) => {
      if (event.type !== 'build-output' || isVerbose) {
        release(SHOWN_LINES);
        return print(event);
      }
      held += Buffer.from(event.bytes).toString('latin1');
      if (held.length > 2 * KEPT_CHARACTERS) held = held.slice(-KEPT_CHARACTERS);
    });
  } finally {
    release(Infinity);
  }
}
