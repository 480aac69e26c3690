import { readFileSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { SourceMap } from './source-map.js';

/** Steppe's own bundles are far smaller; reading a larger map would block the process. */
const MAX_MAP_BYTES = 64 * 1_024 * 1_024;
const LINK = '//# sourceMappingURL=';

/**
 * Finds the source maps that compilers and bundlers write beside a script, `<script>.map`, or name in its last comment.
 * Each is read on first use, so programs that are never profiled do not pay for them.
 */
export class SourceMapFiles {
  readonly #maps = new Map<string, SourceMap | undefined>();

  /** @param url - URL of the script. Returns `undefined` if the map is missing or invalid. */
  find(url: string): SourceMap | undefined {
    const known = this.#maps.get(url);
    if (known !== undefined || this.#maps.has(url)) return known;
    const map = url.startsWith('file:') ? (readMap(`${url}.map`) ?? readLinkedMap(url)) : undefined;
    this.#maps.set(url, map);
    return map;
  }
}

function readMap(url: string): SourceMap | undefined {
  try {
    return new SourceMap(readText(url), url);
  } catch {
    // The profile then shows the script itself.
    return undefined;
  }
}

function readLinkedMap(scriptUrl: string): SourceMap | undefined {
  try {
    const script = readText(scriptUrl).trimEnd();
    const lastLine = script.slice(script.lastIndexOf('\n') + 1);
    if (!lastLine.startsWith(LINK)) return undefined;
    const link = lastLine.slice(LINK.length);
    if (!link.startsWith('data:')) return readMap(new URL(link, scriptUrl).href);
    return new SourceMap(Buffer.from(link.slice(link.indexOf(',') + 1), 'base64').toString(), scriptUrl);
  } catch {
    return undefined;
  }
}

/** Empty for a file that would block the process. */
function readText(url: string): string {
  const path = fileURLToPath(url);
  const stats = statSync(path);
  return stats.isFile() && stats.size <= MAX_MAP_BYTES ? readFileSync(path, 'utf8') : '';
}
