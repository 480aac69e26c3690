import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import type { Compression } from './archive-kind.js';

/** System programs for formats that Node.js lacks. */
const PROGRAMS = { bz2: 'bzip2', xz: 'xz', zst: 'zstd' } as const;

/** Streams a file decompressed. The stream fails if the file is corrupt. */
export function decompress(path: string, compression: Compression | undefined): Readable {
  if (compression !== undefined && compression !== 'gz') return Readable.from(output(PROGRAMS[compression], path));
  const file = createReadStream(path, { highWaterMark: 256 * 1024 });
  if (compression === undefined) return file;
  const unpacked = createGunzip();
  file.on('error', (error) => unpacked.destroy(error));
  return file.pipe(unpacked);
}

async function* output(program: string, path: string): AsyncGenerator<Buffer> {
  const child = spawn(program, ['-dc', '--', path], { stdio: ['ignore', 'pipe', 'pipe'] });
  const ended = once(child, 'close').catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT' ? new Error(`this node has no program ${program}`) : error;
  });
  // Awaited below, unless the reader gives up first.
  ended.catch(() => undefined);
  let problem = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (problem ||= text.trim().slice(0, 1_000)));
  try {
    for await (const chunk of child.stdout) yield chunk as Buffer;
    const [code] = (await ended) as [number | null];
    if (code !== 0) throw new Error(`${program}: ${problem || `exit code ${code}`}`);
  } finally {
    child.kill();
  }
}
