import { execFileSync, spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { ContainerEngine } from './container-engine.js';
import { createTempDirectory } from './temp-directory.js';

/** Resolves when the registry may send the part of a layer with this index, out of {@link ImageRegistry.PARTS}. */
type LayerPace = (part: number) => Promise<unknown>;

interface ImageOptions {
  /** Default: the tag. */
  readonly version?: string;
  /** Size of the new layer; default: almost empty. */
  readonly bytes?: number;
  readonly pace?: LayerPace;
}

interface Blob {
  readonly content: Buffer;
  readonly pace: LayerPace | undefined;
}

interface Layer {
  /** Digest of the uncompressed archive. */
  readonly diffId: string;
  readonly descriptor: object;
}

const MANIFEST = 'application/vnd.docker.distribution.manifest.v2+json';
const CONFIG = 'application/vnd.docker.container.image.v1+json';
const LAYER = 'application/vnd.docker.image.rootfs.diff.tar.gzip';
const REPOSITORY = 'app';
/** Sends a socket that listens in the network namespace of this script to its parent. */
const LISTEN = `const server = require('node:net').createServer();
server.listen(0, '127.0.0.1', () => process.send('socket', server, () => process.exit()))`;

const digestOf = (content: Buffer): string => `sha256:${createHash('sha256').update(content).digest('hex')}`;

/** A registry on the loopback interface of an engine, whose layers arrive as slowly as a test wants. */
export class ImageRegistry {
  static readonly PARTS = 20;
  readonly #directory: string;
  readonly #server: Server = createServer(({ url = '' }, response) => void this.#answer(url, response));
  readonly #blobs = new Map<string, Blob>();
  /** By tag and by digest. */
  readonly #manifests = new Map<string, Buffer>();
  readonly #base: Layer;

  private constructor({ directory }: ContainerEngine) {
    this.#directory = createTempDirectory(directory);
    this.#base = this.#addLayer(readFileSync(join(directory, 'image.tar')));
  }

  static async start(engine: ContainerEngine): Promise<ImageRegistry> {
    const registry = new ImageRegistry(engine);
    const [program, ...args] = [...engine.enter, process.execPath, '-e', LISTEN];
    const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    const [, socket] = (await once(child, 'message')) as readonly unknown[];
    await once(registry.#server.listen(socket), 'listening');
    return registry;
  }

  /**
   * Publishes busybox with a new layer, whose file `/version` contains `version`.
   * @returns the name of the image
   */
  publish(tag: string, { version = tag, bytes = 0, pace }: ImageOptions = {}): string {
    writeFileSync(join(this.#directory, 'version'), version);
    writeFileSync(join(this.#directory, 'filler'), randomBytes(bytes));
    const archive = execFileSync('tar', ['-C', this.#directory, '-c', 'version', 'filler'], { maxBuffer: Infinity });
    const layers = [this.#base, this.#addLayer(archive, pace)];
    const rootfs = { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) };
    const image = { architecture: process.arch === 'x64' ? 'amd64' : process.arch, os: 'linux', config: {}, rootfs };
    const config = this.#addBlob(CONFIG, Buffer.from(JSON.stringify(image)));
    const manifest = Buffer.from(
      JSON.stringify({ schemaVersion: 2, mediaType: MANIFEST, config, layers: layers.map((each) => each.descriptor) }),
    );
    this.#manifests.set(tag, manifest).set(digestOf(manifest), manifest);
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}/${REPOSITORY}:${tag}`;
  }

  async stop(): Promise<void> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    await closed;
  }

  #addLayer(archive: Buffer, pace?: LayerPace): Layer {
    return { diffId: digestOf(archive), descriptor: this.#addBlob(LAYER, gzipSync(archive, { level: 1 }), pace) };
  }

  #addBlob(mediaType: string, content: Buffer, pace?: LayerPace): object {
    const digest = digestOf(content);
    this.#blobs.set(digest, { content, pace });
    return { mediaType, size: content.length, digest };
  }

  async #answer(url: string, response: ServerResponse): Promise<void> {
    const [, kind, name = ''] = /^\/v2\/[^/]+\/(manifests|blobs)\/(.+)$/.exec(url) ?? [];
    const manifest = kind === 'manifests' ? this.#manifests.get(name) : undefined;
    const blob = kind === 'blobs' ? this.#blobs.get(name) : undefined;
    if (manifest !== undefined) {
      const headers = { 'content-length': manifest.length, 'docker-content-digest': digestOf(manifest) };
      response.writeHead(200, { ...headers, 'content-type': MANIFEST }).end(manifest);
    } else if (blob !== undefined) await send(blob, response);
    else response.writeHead(url === '/v2/' ? 200 : 404, { 'content-type': 'application/json' }).end('{}');
  }
}

async function send({ content, pace }: Blob, response: ServerResponse): Promise<void> {
  const size = Math.ceil(content.length / ImageRegistry.PARTS);
  response.writeHead(200, { 'content-length': content.length }).flushHeaders();
  for (let part = 0; part * size < content.length && !response.destroyed; part += 1) {
    await pace?.(part);
    response.write(content.subarray(part * size, (part + 1) * size));
  }
  response.end();
}
