// An app and a job with volumes, whose backups, restores and moves run with real files, real restic, and chosen faults.
import { createClient } from '@steppe/api/node';
import { ensureNamespace, listDynamicVolumes } from '@steppe/apps/internal';
import {
  BackupRun,
  BACKUPS_JOB,
  backupsJob,
  DEFAULT_SETTINGS,
  listRecords,
  moveVolumes,
  Restic,
  type BackupSettings,
  type Connect,
  type TransferSession,
} from '@steppe/operations/backups/internal';
import { createTempDirectory } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { WebSocket } from 'ws';
import { FaultyRestic, PASSPHRASE } from './faulty-restic.js';
import { Shop, skipPauses } from './shop.js';

const HELPER = fileURLToPath(new URL('../../../apps/dist/helper/main.js', import.meta.url));
const NOW = { createdMs: 1, missingUploads: [] };

/** The names of the volumes of the app `shop` and of the job `db`. */
export const OWNERS = { shop: ['steppe-shop--data', 'steppe-shop--files'], db: ['db'] } as const;

export class BackupWorld {
  readonly repository = new FaultyRestic();
  readonly #connect: Connect;

  private constructor(readonly shop: Shop) {
    const { address, server } = shop;
    this.#connect = (namespace) => createClient({ address, token: server.token, namespace, retries: 0 }, {});
    Object.assign(shop.environment, { PATH: this.repository.PATH, STEPPE_BACKUP_PASSPHRASE: PASSPHRASE });
    shop.execute = (socket, url) => this.#runHelper(socket, url);
  }

  static async create(backup: string | undefined, settings: Partial<BackupSettings>): Promise<BackupWorld> {
    skipPauses();
    const shop = await Shop.deployed({ volumes: { data: '/data', files: '/files' }, backup });
    const world = new BackupWorld(shop);
    await shop.addVolume('db');
    const db = {
      Type: 'host',
      Source: 'db',
      AccessMode: 'single-node-multi-writer',
      AttachmentMode: 'file-system',
    } as const;
    const Tasks = [{ Name: 'app', Driver: 'node', Config: { module: 'local/db.js' } }];
    await shop.api.put(
      '/v1/jobs',
      {},
      {
        Job: { ID: 'db', TaskGroups: [{ Name: 'db', Volumes: { db }, Tasks }] },
      },
    );
    const client = world.#connect(BACKUPS_JOB.namespace);
    await ensureNamespace(client, BACKUPS_JOB.namespace, '');
    const program = { source: 'https://example.com/program.tgz', module: 'main.mjs' };
    const Job = backupsJob({ ...DEFAULT_SETTINGS, ...settings, nodeId: shop.node.id }, program);
    await client.put('/v1/jobs', {}, { Job });
    await shop.server.settle();
    await shop.server.addNode();
    return world;
  }

  open(signal?: AbortSignal, readsBack = false): Promise<Restic> {
    const { url, PATH } = this.repository;
    const options = { environment: { PATH }, signal, readsBack };
    return Restic.open({ url, passphrase: PASSPHRASE, credentials: {} }, options);
  }

  /** Does the work of a run, except for the backup of the region. @returns its output */
  async backUp(signal: AbortSignal): Promise<string> {
    const { api, server, directory } = this.shop;
    for (const node of server.nodes) node.batch = 'running';
    await api.put('/v1/job/{id}/periodic/force', BACKUPS_JOB);
    await server.settle();
    const lines: string[] = [];
    let opened: Restic | undefined;
    const deps: ConstructorParameters<typeof BackupRun>[0] = {
      local: this.#connect,
      connect: () => Promise.resolve(this.#connect),
      open: async (limit, readsBack = false) => (opened ??= await this.open(limit)).with({ signal: limit, readsBack }),
      passphrase: PASSPHRASE,
      jobId: (await listRecords(api)).runs[0]?.ID ?? '',
      file: join(directory, 'region.backup'),
      log: (line) => lines.push(line),
      warn: () => undefined,
      signal,
    };
    await new BackupRun(deps, () => Promise.resolve(NOW as never)).run();
    for (const node of server.nodes) node.batch = 'complete';
    await server.settle();
    return lines.join('\n');
  }

  /** Moves the volumes of the node that has the oldest one to the other node. */
  async move(): Promise<void> {
    const { api, server } = this.shop;
    const all = await listDynamicVolumes(api, 'default');
    const heir = server.nodes.find(({ id }) => id !== all[0]?.nodeId)?.id ?? '';
    const moves = all
      .filter(({ nodeId }) => nodeId !== heir)
      .map((from) => ({
        from,
        namespace: 'default',
        to: all.find(({ name, nodeId }) => name === from.name && nodeId === heir),
      }));
    const session: TransferSession = {
      client: this.#connect('default'),
      clientFor: this.#connect,
      report: () => undefined,
      track: (_, chunks) => chunks,
    };
    await moveVolumes(session, moves, heir);
    await server.settle();
  }

  /** Runs the built helper of apps, and stands in for the task that it reports to. */
  #runHelper(socket: WebSocket, url: URL): void {
    const words = JSON.parse(url.searchParams.get('command') ?? '') as readonly string[];
    const shared = join(this.shop.disks.allocDirectory(url.pathname.split('/')[4] ?? ''), 'alloc');
    const cwd = createTempDirectory();
    mkdirSync(shared, { recursive: true });
    const task = createServer((connection) => connection.on('error', () => undefined).resume()).listen(
      join(cwd, 'run.sock'),
    );
    const env = { PATH: process.env['PATH'], NOMAD_ALLOC_DIR: shared };
    const child = spawn(process.execPath, [HELPER, ...words.slice(words.indexOf('backup'))], { cwd, env });
    child.stdout.on('data', (data: Buffer) =>
      socket.send(JSON.stringify({ stdout: { data: data.toString('base64') } })),
    );
    socket.on('message', (data: Buffer) => void (data.includes('"close"') && child.stdin.end()));
    socket.on('close', () => child.kill('SIGKILL'));
    child.on('close', (code) => {
      task.close();
      socket.send(JSON.stringify({ exited: true, result: { exit_code: code ?? 1 } }));
    });
  }
}
