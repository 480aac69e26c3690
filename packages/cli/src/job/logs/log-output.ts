import { oneLine } from '@steppe/values/internal';
import { printableOutput } from '../../format/control-characters.js';
import { OriginTags } from '../../monitor/origin-tags.js';
import type { CliIo } from '../../shared/cli-io.js';
import type { LogSource } from './log-sources.js';

export interface LogOutput {
  /**
   * Prints the lines that these bytes complete. Resolves when there is room for more.
   * @param timeMs - when the task wrote the bytes, if that is known
   */
  write(bytes: Uint8Array, timeMs?: number): Promise<void>;
  /** Prints an unfinished line. */
  flush(): void;
  /** Prints a message about the log. */
  notify(text: string): void;
}

interface LogStyle {
  readonly isColoured: boolean;
  readonly timestamps: boolean;
}

const ESCAPE = '\u001b';
const NEWLINE = 0x0a;
const UNKNOWN_TIME = 'unknown'.padEnd('2006-01-02T15:04:05Z'.length);

const timeText = (timeMs: number | undefined): string =>
  timeMs === undefined ? UNKNOWN_TIME : new Date(timeMs).toISOString().replace(/\.\d+/, '');

export function createLogOutput(source: LogSource, io: CliIo, style: LogStyle): LogOutput {
  let name = source.name();
  let output = namedOutput(source, io, style);
  return {
    write: (bytes, timeMs) => {
      if (source.name() !== name) {
        output.flush();
        [name, output] = [source.name(), namedOutput(source, io, style)];
      }
      return output.write(bytes, timeMs);
    },
    flush: () => output.flush(),
    notify: (text) => output.notify(text),
  };
}

function namedOutput(
  { query, name: currentName }: LogSource,
  io: CliIo,
  { isColoured, timestamps }: LogStyle,
): LogOutput {
  const name = oneLine(`${currentName()}${query.type === 'stderr' ? ' stderr' : ''}`);
  const tags = new OriginTags(name, { isJson: false });
  // The colours range from green to cyan, because red would look like an error.
  const coloured = `${ESCAPE}[${32 + (Number.parseInt(query.id.slice(0, 8), 16) % 5)}m[${name}]${ESCAPE}[0m`;
  /** A line's timestamp is the time of its first byte. */
  let unfinished: { readonly timeMs: number | undefined } | undefined;
  const withTimes = (lines: string, timeMs: number | undefined): string => {
    const [first, later] = [timeText(unfinished === undefined ? timeMs : unfinished.timeMs), timeText(timeMs)];
    return `${first} ${lines.slice(0, -1).replaceAll('\n', `\n${later} `)}\n`;
  };
  const print = (tagged: string, timeMs?: number): void => {
    if (tagged === '') return;
    const lines = timestamps ? withTimes(tagged, timeMs) : tagged;
    unfinished = undefined;
    // Control characters are removed, because in a terminal a task could overwrite its tag and other tasks' lines.
    const text = io.isTerminal ? printableOutput(lines) : lines;
    io.writeOut(Buffer.from(isColoured ? text.replaceAll(`[${name}]`, () => coloured) : text));
  };
  return {
    write: (bytes, timeMs) => {
      print(tags.tag(bytes), timeMs);
      if (bytes.length > 0 && bytes.at(-1) !== NEWLINE) unfinished ??= { timeMs };
      return io.written();
    },
    flush: () => print(tags.flush()),
    notify: (text) => io.writeError(`==> [${name}] ${text}\n`),
  };
}
