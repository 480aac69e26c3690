// Appends the lines that its parent sends to a log file, and ends at any other message. Argument: the options as JSON.
import { RotatingLogFile } from '@steppe/log-stream';
import { SystemClock } from '@steppe/runtime';
import { FileFlusher } from '../audit/file-flusher.js';
import type { WriterOptions, WriterReport } from './open-log-file.js';

const options = JSON.parse(process.argv[2] ?? '') as WriterOptions;
const report = (message: WriterReport): void => void process.send?.(message, () => undefined);
let received = 0;

const file = new RotatingLogFile(options, {
  clock: new SystemClock(),
  onStatus: (isWorking) => report({ isWorking }),
  onError: ({ message }) => report({ error: message }),
  onDrained: () => void confirm(received),
});
const onFlushed = (hasSucceeded: boolean): void =>
  hasSucceeded ? undefined : report({ error: 'the flush has failed' });
const flusher = options.flushes === true ? new FileFlusher(file.currentPath, onFlushed) : undefined;

async function confirm(written: number): Promise<void> {
  await flusher?.flush();
  report({ written });
}

async function end(): Promise<void> {
  await file.close();
  await confirm(received);
  process.exit(0);
}

// The agent still logs after a signal to its whole group.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
process.on('disconnect', () => void end());
process.on('message', (line) => {
  if (typeof line !== 'string') return void end();
  received += line.length;
  file.write(line);
});
