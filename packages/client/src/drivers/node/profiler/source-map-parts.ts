// Runs inside of tasks, so that files are opened with the task's rights and in its view of the file system.
import { closeSync, constants, existsSync, openSync, readSync, statSync } from 'node:fs';
import { findSourceMap } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { CaptureRecord } from './protocol.js';

/** A multiple of 3 and 4, so that each part is valid base64 by itself. */
const PART_BYTES = 96 * 1_024;
/** For all maps of a capture. Scripts whose maps do not fit keep their own lines. */
const MAX_MAP_BYTES = 64 * 1_024 * 1_024;
const MARKER = '# sourceMappingURL=';
const MAX_URL_BYTES = 4_096;

interface MapSource {
  readonly url: URL;
  readonly size: number;
  /** In base64. */
  readonly parts: Iterable<string>;
}

/** The source maps of scripts in small parts. Decoding the map of a bundle could exceed the task's memory limit. */
export function* readSourceMaps(scripts: Iterable<string>): Generator<CaptureRecord> {
  let leftBytes = MAX_MAP_BYTES;
  for (const script of scripts) {
    try {
      const source = findMap(script);
      if (source === undefined || source.size > leftBytes) continue;
      leftBytes -= source.size;
      for (const base64 of source.parts) yield { type: 'map', script, url: source.url.href, base64 };
    } catch {
      // The profile then shows the script itself.
    }
  }
}

function findMap(script: string): MapSource | undefined {
  if (!/^(?:file:|\/)/.test(script)) return undefined;
  const url = script.startsWith('/') ? pathToFileURL(script) : new URL(script);
  if (/\.(?:[cm]?ts|[jt]sx)$/.test(url.pathname)) {
    // A loader has compiled this one file in memory.
    const map = findSourceMap(script);
    const bytes = map && Buffer.from(JSON.stringify({ ...map.payload, sourcesContent: [] }));
    return bytes && { url, size: bytes.length, parts: [bytes.toString('base64')] };
  }
  const beside = new URL(`${url.pathname}.map`, url);
  if (existsSync(beside)) return mapInFile(beside, 0, 'base64');
  const start = findMapUrl(url);
  if (start === undefined) return undefined;
  const [target = ''] = readPart(url, start, MAX_URL_BYTES).toString().split(/\s/, 1);
  return target.startsWith('data:')
    ? mapInFile(url, start + target.indexOf(',') + 1, 'latin1')
    : mapInFile(new URL(target, url), 0, 'base64');
}

/** The offset of the URL in the last source map comment of a script. */
function findMapUrl(script: URL): number | undefined {
  for (let end = statSync(script).size; end > 0; end -= PART_BYTES - MARKER.length) {
    const start = Math.max(0, end - PART_BYTES);
    const index = readPart(script, start, end - start).lastIndexOf(MARKER);
    if (index !== -1) return start + index + MARKER.length;
  }
  return undefined;
}

/** @param encoding - `latin1` for an inline map, which is in base64 already */
function mapInFile(url: URL, start: number, encoding: 'base64' | 'latin1'): MapSource {
  const { size } = statSync(url);
  function* readParts(): Generator<string> {
    for (let at = start; at < size; at += PART_BYTES) yield readPart(url, at, PART_BYTES).toString(encoding);
  }
  return { url, size: size - start, parts: readParts() };
}

let buffer: Buffer | undefined;

/** The result is valid until the next call, because discarded buffers would pile up until a garbage collection. */
function readPart(file: URL, position: number, length: number): Buffer {
  buffer ??= Buffer.alloc(PART_BYTES);
  const descriptor = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    return buffer.subarray(0, readSync(descriptor, buffer, 0, length, position));
  } finally {
    closeSync(descriptor);
  }
}
