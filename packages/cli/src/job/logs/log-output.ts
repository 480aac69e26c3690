import { oneLine } from '@steppe/values/internal';
import { printableOutput } from '../../format/control-characters.js';
import { OriginTags } from '../../monitor/origin-tags.js';
import type { CliIo } from '../../shared/cli-io.js';
import type { LogSource } from './log-sources.js';

export interface LogOutput {
  /** Prints the lines that these bytes complete. Resolves when there is room for more. */
  write(bytes: Uint8Array): Promise<void>;
  /** Prints an unfinished line. */
  flush(): void;
  /** Prints a message about the log. */
  notify(text: string): void;
}

const ESCAPE = '\u001b';

export function createLogOutput(source: LogSource, io: CliIo, isColoured: boolean): LogOutput {
  let name = source.name();
  let output = namedOutput(source, io, isColoured);
  return {
    write: (bytes) => {
      if (source.name() !== name) {
        output.flush();
        [name, output] = [source.name(), namedOutput(source, io, isColoured)];
      }
      return output.write(bytes);
    },
    flush: () => output.flush(),
    notify: (text) => output.notify(text),
  };
}

function namedOutput({ query, name: currentName }: LogSource, io: CliIo, isColoured: boolean): LogOutput {
  const name = oneLine(`${currentName()}${query.type === 'stderr' ? ' stderr' : ''}`);
  const tags = new OriginTags(name, { isJson: false });
  // Green to cyan: red would look like an error.
  const coloured = `${ESCAPE}[${32 + (Number.parseInt(query.id.slice(0, 8), 16) % 5)}m[${name}]${ESCAPE}[0m`;
  const print = (lines: string): void => {
    if (lines === '') return;
    // In a terminal, a task could overwrite its tag and the lines of others.
    const text = io.isTerminal ? printableOutput(lines) : lines;
    io.writeOut(Buffer.from(isColoured ? text.replaceAll(`[${name}]`, () => coloured) : text));
  };
  return {
    write: (bytes) => {
      print(tags.tag(bytes));
      return io.written();
    },
    flush: () => print(tags.flush()),
    notify: (text) => io.writeError(`==> [${name}] ${text}\n`),
  };
}
