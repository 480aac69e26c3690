// Logs 3,000 numbered lines and a last one, and ends. Arguments: the output, `exit` or `throw`, the thread, and a path.
import { SystemClock } from '@steppe/runtime';
import { createWriteStream, writeSync } from 'node:fs';
import { isMainThread, Worker } from 'node:worker_threads';
import { createLogStream } from '../create-log-stream.js';
import { RotatingLogFile } from '../file/rotating-log-file.js';

const argv = process.argv.slice(2);
const [kind = '', end, thread, path = ''] = argv;

function openOutput(): { write(line: string): unknown } {
  if (kind === 'stream') return createWriteStream(path);
  if (kind === 'file') return new RotatingLogFile({ path }, { clock: new SystemClock() });
  return kind === 'stdout' ? process.stdout : process.stderr;
}

if (thread === 'captured' && isMainThread) {
  new Worker(new URL(import.meta.url), { argv, stderr: true }).stderr.pipe(process.stdout);
  writeSync(3, 'read');
} else if (thread === 'worker' && isMainThread) {
  new Worker(new URL(import.meta.url), { argv }).on('exit', () => process.exit(7));
  writeSync(3, 'read');
} else {
  const { logger } = createLogStream({ output: openOutput(), json: true, sync: thread === 'worker' });
  process.on('exit', () => logger.error('last'));
  // The first is longer than a pipe, so that a write ends in its middle.
  for (let n = 0; n < 3_000; n += 1) logger.info(`${n}`, { text: '\u20ac'.repeat(n === 0 ? 200_000 : 5) });
  if (isMainThread) writeSync(3, 'read');
  setImmediate(() => {
    if (end === 'throw') throw new Error('the cause');
    process.exit(7);
  });
}
