import { randomInt } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from './eventually.js';
import { ownLoopbackHost } from './loopback-host.js';
import { Program } from './program.js';
import { programOnPath } from './program-on-path.js';
import { createTempDirectory, removeDirectory } from './temp-directory.js';

const WEED = programOnPath('weed');

/** Whether SeaweedFS is on the path. */
export const hasSeaweedFs = WEED !== undefined;
/** Whether restic is on the path. */
export const hasRestic = programOnPath('restic') !== undefined;

const PARTS = ['master', 'volume', 'filer', 's3'];

type Credentials = Readonly<Record<'AWS_ACCESS_KEY_ID' | 'AWS_SECRET_ACCESS_KEY', string>>;

/** A real S3-compatible server on loopback, SeaweedFS, with the empty bucket `backups`. */
export class S3Server {
  readonly address: string;
  /** A place in the bucket, as restic names it. */
  readonly repository: string;
  /** The server has its bucket, and is ready, once an unsigned PUT to this URL succeeds. */
  readonly readyUrl: string;
  readonly credentials: Credentials = { AWS_ACCESS_KEY_ID: 'writer', AWS_SECRET_ACCESS_KEY: 'secret-of-the-writer' };
  readonly readOnly: Credentials = { AWS_ACCESS_KEY_ID: 'reader', AWS_SECRET_ACCESS_KEY: 'secret-of-the-reader' };
  readonly #directory = createTempDirectory();
  /**
   * Each part of SeaweedFS also listens on a socket in /tmp that is named after its port, so even servers on different
   * addresses need different ports.
   */
  readonly #firstGrpcPort = PARTS.length * randomInt(5_000, 8_000);
  #program: Program | undefined;

  constructor(readonly host: string = ownLoopbackHost()) {
    this.address = `http://${host}:8333`;
    this.repository = `s3:${this.address}/backups/steppe`;
    this.readyUrl = `http://${host}:8888/buckets/backups/ready`;
  }

  static async start(): Promise<S3Server> {
    const server = new S3Server();
    const [program = '', ...args] = server.prepareCommand();
    server.#program = new Program(program, args, { runner: [], cwd: server.#directory });
    await eventually(async () => {
      const reply = await fetch(server.readyUrl, { method: 'PUT', body: 'ready' });
      if (!reply.ok) throw new Error(`SeaweedFS responded with ${reply.status}: ${await reply.text()}`);
      await (await fetch(server.address)).text();
    });
    return server;
  }

  async stop(): Promise<void> {
    this.#program?.kill('SIGKILL');
    await this.#program?.exit;
    removeDirectory(this.#directory);
    for (const [at, part] of PARTS.entries())
      rmSync(`/tmp/seaweedfs-${part}-grpc-${this.#firstGrpcPort + at}.sock`, { force: true });
  }

  /** Returns the server's command, for a test that runs it in another network. */
  prepareCommand(): readonly string[] {
    const at = (name: string): string => join(this.#directory, name);
    const identity = ({ AWS_ACCESS_KEY_ID: name, AWS_SECRET_ACCESS_KEY }: Credentials, actions: string[]): object => ({
      name,
      credentials: [{ accessKey: name, secretKey: AWS_SECRET_ACCESS_KEY }],
      actions,
    });
    const identities = [identity(this.credentials, ['Admin']), identity(this.readOnly, ['Read', 'List'])];
    writeFileSync(at('s3.json'), JSON.stringify({ identities }));
    mkdirSync(at('data'));
    return [
      [
        WEED ?? 'weed',
        'server',
        `-dir=${at('data')}`,
        `-ip=${this.host}`,
        '-master.peers=none',
        '-master.telemetry=false',
      ],
      PARTS.map((part, at) => `-${part}.port.grpc=${this.#firstGrpcPort + at}`),
      ['-master.volumeSizeLimitMB=256', '-volume.max=100', '-volume.minFreeSpace=0'],
      ['-s3', `-s3.config=${at('s3.json')}`, '-s3.port.iceberg=0'],
      [`-s3.localSocket=${at('s3.sock')}`, `-filer.localSocket=${at('filer.sock')}`],
    ].flat();
  }
}
