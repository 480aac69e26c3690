import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { MockServer, type MockServerOptions } from './mock-server.js';
import { createTempDirectory } from './temp-directory.js';
import { writeFiles } from './write-files.js';

/** A registry of npm packages that asks for the token `sesame`. It also answers as an HTTP proxy. */
export class PackageRegistry {
  /** The bodies by their paths, such as `/a` and `/a.tgz`. */
  readonly files = new Map<string, string | Buffer>();
  url = '';

  async start(options?: MockServerOptions): Promise<this> {
    const server = await MockServer.start(({ url = '', headers }, response) => {
      const body = this.files.get(decodeURIComponent(new URL(url, this.url).pathname));
      if (headers.authorization !== 'Bearer sesame') response.writeHead(401).end();
      else response.writeHead(body === undefined ? 404 : 200).end(body);
    }, options);
    this.url = `${server.url}/`;
    return this;
  }

  get npmrc(): string {
    return `registry=${this.url}\n${this.url.replace(/^https?:/, '')}:_authToken=sesame\n`;
  }

  /** Publishes version 1.0.0. @returns its checksum */
  publish(name: string, fields: object = {}, files: Readonly<Record<string, string>> = {}): string {
    const manifest = { name, version: '1.0.0', ...fields };
    const directory = createTempDirectory();
    writeFiles(join(directory, 'package'), { 'package.json': JSON.stringify(manifest), ...files });
    const archive = execFileSync('tar', ['-czf', '-', '-C', directory, 'package']);
    const integrity = `sha512-${createHash('sha512').update(archive).digest('base64')}`;
    const versions = { '1.0.0': { ...manifest, dist: { tarball: `${this.url}${name}.tgz`, integrity } } };
    this.files.set(`/${name}.tgz`, archive);
    this.files.set(`/${name}`, JSON.stringify({ name, 'dist-tags': { latest: '1.0.0' }, versions }));
    return integrity;
  }
}
