import { runSync, SharedSteps, type Steps } from '@steppe/runtime/internal';
import { readFileSync, statSync } from 'node:fs';
import { isAbsolute } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { decodeMap, SourceMap } from './source-map.js';

/** Steppe's own bundles are far smaller; reading a larger map would block the process. */
const MAX_MAP_BYTES = 64 * 1_024 * 1_024;
const LINK = '//# sourceMappingURL=';

/**
 * Finds the source maps that compilers and bundlers write beside a script, `<script>.map`, or name in its last comment.
 * Each is read on first use, so programs that are never profiled do not pay for them.
 */
export class SourceMapFiles {
  readonly #maps = new Map<string, SharedSteps<SourceMap | undefined>>();

  /** @param script - URL or path of the script. Returns `undefined` if the map is missing or invalid. */
  find(script: string): SourceMap | undefined {
    return runSync(this.findInSteps(script));
  }

  findInSteps(script: string): Steps<SourceMap | undefined> {
    // V8 names a CommonJS script by its path in some profiles, and by its URL in others.
    const url = isAbsolute(script) ? pathToFileURL(script).href : script;
    const map = this.#maps.get(url) ?? new SharedSteps(readMapOf(url));
    this.#maps.set(url, map);
    return map.join();
  }
}

function* readMapOf(script: string): Steps<SourceMap | undefined> {
  if (!script.startsWith('file:')) return undefined;
  return (
    (yield* attempt(readMap(`${script.split(/[?#]/, 1).join('')}.map`))) ?? (yield* attempt(readLinkedMap(script)))
  );
}

function* attempt(reading: Steps<SourceMap | undefined>): Steps<SourceMap | undefined> {
  try {
    return yield* reading;
  } catch {
    // The profile then shows the script itself.
    return undefined;
  }
}

function* readMap(url: string): Steps<SourceMap> {
  const text = readBytes(url).toString();
  yield;
  return new SourceMap(yield* decodeMap(text, url), url);
}

function* readLinkedMap(script: string): Steps<SourceMap | undefined> {
  const bytes = readBytes(script);
  yield;
  const at = bytes.lastIndexOf(LINK);
  if (at === -1) return undefined;
  const [link = '', ...after] = bytes.toString('utf8', at + LINK.length).split('\n');
  // Code after the link means that it is part of a string, or of a library in a bundle.
  if (after.some((line) => line.trim() !== '' && !line.startsWith('//'))) return undefined;
  if (!link.startsWith('data:')) return yield* readMap(new URL(link.trim(), script).href);
  const comma = link.indexOf(',');
  const data = link.slice(comma + 1);
  const text = link.endsWith(';base64', comma) ? Buffer.from(data, 'base64').toString() : decodeURIComponent(data);
  yield;
  return new SourceMap(yield* decodeMap(text, script), script);
}

/** Empty for a file that would block the process. */
function readBytes(url: string): Buffer {
  const path = fileURLToPath(url);
  const stats = statSync(path);
  return stats.isFile() && stats.size <= MAX_MAP_BYTES ? readFileSync(path) : Buffer.alloc(0);
}
