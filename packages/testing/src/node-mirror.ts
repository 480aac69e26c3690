import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, chmodSync, mkdirSync, readFile, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { MockServer } from './mock-server.js';
import { createTempDirectory } from './temp-directory.js';
import { writeFiles } from './write-files.js';

interface MirroredNode {
  /** Without `v`. */
  readonly version: string;
  /** The name of its line, such as `Jod`. */
  readonly lts?: string;
  /** Default: Linux on this processor. */
  readonly platforms?: readonly string[];
  /** As for `writeFiles`, with `bin/node`. Default: a script that prints the version. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
}

/** Writes releases, newest first, in the layout of the official site. @returns a directory for `STEPPE_NODE_MIRROR` */
export function writeNodeMirror(releases: readonly MirroredNode[]): string {
  const mirror = createTempDirectory();
  const index = releases.map(({ version, lts, platforms = [`linux-${process.arch}`], files }) => {
    const directory = join(mirror, `v${version}`);
    mkdirSync(directory);
    for (const platform of platforms) {
      const [parent, name] = [createTempDirectory(), `node-v${version}-${platform}`];
      writeFiles(join(parent, name), files ?? { 'bin/node': `#!/bin/sh\necho v${version}\n` });
      chmodSync(join(parent, name, 'bin/node'), 0o755);
      const archive = join(directory, `${name}.tar.gz`);
      execFileSync('tar', ['--use-compress-program=gzip -1', '-cf', archive, '-C', parent, name]);
      const sum = createHash('sha256').update(readFileSync(archive)).digest('hex');
      appendFileSync(join(directory, 'SHASUMS256.txt'), `${sum}  ${name}.tar.gz\n`);
    }
    return { version: `v${version}`, files: platforms, lts: lts ?? false };
  });
  return writeFiles(mirror, { 'index.json': JSON.stringify(index) });
}

/** Serves such a directory, also when it is asked as an HTTP proxy. */
export const serveNodeMirror = (directory: string): Promise<MockServer> =>
  MockServer.start(({ url = '' }, response) => {
    readFile(join(directory, new URL(url, 'http://mirror').pathname), (error, bytes) => {
      response.statusCode = error === null ? 200 : 404;
      response.end(bytes);
    });
  });
