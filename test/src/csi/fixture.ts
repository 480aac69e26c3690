import { createTempDirectory, eventually, jobSpec } from '@steppe/testing';
import { build, stop as stopEsbuild } from 'esbuild';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findLibraries } from '../e2e/podman.js';
import type { ApiClient } from '../kit/api-client.js';
import type { PluginSettings } from './plugin/plugin.js';
import { Storage } from './plugin/storage.js';

interface JobOptions {
  /** An image with BusyBox. Without one, plugins use `raw_exec`, and writers `exec`. */
  readonly image?: string | undefined;
  /** Fields that replace those of the job, its group and its task. */
  readonly job?: object;
  readonly group?: object;
  readonly task?: object;
}

const PLUGIN_ID = 'dir';
const QUICK_RESTARTS = { Attempts: 10, Delay: 1e8, Interval: 60e9, Mode: 'delay' };
const ACCESS = { AccessMode: 'single-node-writer', AttachmentMode: 'file-system' };

/** Continues from the last line, so a second writer repeats a number. */
const COUNTER = `trap exit INT TERM
set -- $(tail -n 1 /data/counter) 0; n=$1
while n=$((n + 1)); echo $n $NOMAD_ALLOC_ID >>/data/counter; do sleep 0.2 & wait; done`;

/** The test plugin, with jobs and volumes for it. They work with Steppe and with Nomad. */
export class CsiFixture {
  readonly storage: Storage;
  /** The plugin as a single file. */
  readonly program: string;

  private constructor(directory: string) {
    this.storage = new Storage(directory);
    this.program = join(directory, 'plugin.mjs');
  }

  /** @param directory - of the storage system */
  static async create(directory: string = createTempDirectory()): Promise<CsiFixture> {
    const fixture = new CsiFixture(directory);
    const main = fileURLToPath(new URL('../../src/csi/plugin/main.ts', import.meta.url));
    await build({
      entryPoints: [main],
      outfile: fixture.program,
      bundle: true,
      platform: 'node',
      format: 'esm',
      conditions: ['@steppe/source'],
    });
    await stopEsbuild();
    return fixture;
  }

  /** The system job `plugin-TYPE`, for the plugin `dir`. It knows nodes by their names. Settings are interpolated. */
  pluginJob({ image, job, group, task, ...settings }: JobOptions & PluginSettings = {}) {
    const { directory } = this.storage;
    const { type = 'monolith' } = settings;
    const run = {
      command: process.execPath,
      args: [this.program, directory, JSON.stringify({ node: '${node.unique.name}', ...settings })],
    };
    const nodeFiles = image === undefined ? [] : [process.execPath, ...findLibraries(process.execPath)];
    const volumes = [`${directory}:${directory}`, ...nodeFiles.map((path) => `${path}:${path}:ro`)];
    return jobSpec(`plugin-${type}`, {
      job: { Type: 'system', ...job },
      group: { RestartPolicy: QUICK_RESTARTS, ...group },
      task: {
        Driver: image === undefined ? 'raw_exec' : 'docker',
        Config:
          image === undefined
            ? run
            : { ...run, image, volumes, network_mode: 'none', privileged: type !== 'controller' },
        CSIPluginConfig: {
          ID: PLUGIN_ID,
          Type: type,
          MountDir: '/socket',
          StagePublishBaseDir: '/volumes',
          HealthTimeout: 120e9,
        },
        Resources: { CPU: 100, MemoryMB: 200 },
        ...task,
      },
    });
  }

  /** Waits until the plugin has this many healthy instances. */
  waitForPlugin(api: ApiClient, nodes: number, controllers: number = nodes): Promise<void> {
    return eventually(async () => {
      const { NodesHealthy, ControllersHealthy } = await api.json<Record<string, number>>(
        `/v1/plugin/csi/${PLUGIN_ID}`,
      );
      if (NodesHealthy === nodes && ControllersHealthy === controllers) return;
      throw new Error(`${NodesHealthy} nodes and ${ControllersHealthy} controllers are healthy`);
    });
  }

  /** Creates a volume for a single writer, with the external ID `vol-ID`. */
  async createVolume(api: ApiClient, id: string, fields: object = {}): Promise<void> {
    const volume = { ID: id, Name: id, PluginID: PLUGIN_ID, RequestedCapabilities: [ACCESS], ...fields };
    await api.put(`/v1/volume/csi/${id}/create`, { Volumes: [volume] });
  }

  /** A service with the ID of its volume, in which it counts up. `request` has fields of its `volume` block. */
  writerJob(volume: string, { image, job, group, task, request }: JobOptions & { readonly request?: object } = {}) {
    const run = { command: '/bin/sh', args: ['-c', COUNTER] };
    return jobSpec(volume, {
      job,
      group: {
        Volumes: { data: { Name: 'data', Type: 'csi', Source: volume, ...ACCESS, ...request } },
        RestartPolicy: QUICK_RESTARTS,
        Update: { MaxParallel: 1, MinHealthyTime: 1e8 },
        Migrate: { MinHealthyTime: 1e8 },
        ...group,
      },
      task: {
        Driver: image === undefined ? 'exec' : 'docker',
        Config: image === undefined ? run : { ...run, image, network_mode: 'none' },
        VolumeMounts: [{ Volume: 'data', Destination: '/data' }],
        Resources: { CPU: 50, MemoryMB: 32 },
        ...task,
      },
    });
  }

  /** What the writers of a volume have written. */
  counts(volume: string): readonly { readonly count: number; readonly allocId: string }[] {
    const file = join(this.storage.dataOf(`vol-${volume}`), 'counter');
    const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
    return lines.map((line) => ({ count: Number.parseInt(line, 10), allocId: line.split(' ')[1] ?? '' }));
  }

  /** Makes a data directory a shared mount, as it is under systemd. Plugins in containers need that. */
  shareMounts(dataDir: string): void {
    mkdirSync(dataDir, { recursive: true });
    execFileSync('mount', ['--bind', '--make-shared', dataDir, dataDir]);
  }

  /** The agent's settings for plugins in containers. */
  dockerConfig(endpoint: string): string {
    return `plugin "docker" {
      config {
        shared_images = ["*"]
        endpoint = "${endpoint}"
        allow_privileged = true
        volumes { enabled = true }
        gc { image = false dangling_containers { enabled = false } }
      }
    }`;
  }
}
