import { expect } from '@jest/globals';
import { eventually, jobSpec } from '@steppe/testing';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../kit/api-client.js';
import type { BuiltAgent } from '../kit/built-agent.js';

const COUNT = 3;

/**
 * Answers with its secret, and is healthy once a file of that name exists. It starts slowly, and drops its requests when
 * it is stopped.
 */
const PROGRAM = `
  const fs = require('node:fs');
  const { DIRECTORY, SECRET, NOMAD_ALLOC_ID, NOMAD_IP_http, NOMAD_PORT_http } = process.env;
  const log = (what) => fs.appendFileSync(DIRECTORY + '/log', [what, NOMAD_ALLOC_ID, SECRET].join(' ') + '\\n');
  process.on('SIGINT', () => (log('down'), process.exit()));
  const server = require('node:http').createServer((request, response) => {
    if (request.url === '/health' && !fs.existsSync(DIRECTORY + '/' + SECRET)) response.statusCode = 500;
    setTimeout(() => response.end(SECRET), 50);
  });
  setTimeout(() => server.listen(NOMAD_PORT_http, NOMAD_IP_http, () => log('up')), 300);`;

interface Alloc {
  readonly NodeID: string;
  readonly DeploymentStatus: { readonly Healthy: boolean | null } | null;
  readonly TaskStates: Record<string, { readonly Events: readonly { readonly DisplayMessage: string }[] }> | null;
}

const webJob = (directory: string): object =>
  jobSpec('web', {
    group: {
      Name: 'web',
      Count: COUNT,
      Spreads: [{ Attribute: '${node.unique.name}', Weight: 100 }],
      Update: { MinHealthyTime: 0.5e9 },
      ShutdownDelay: 1e9,
      Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
      Services: [
        {
          Name: 'web',
          Provider: 'nomad',
          PortLabel: 'http',
          Checks: [{ Type: 'http', Path: '/health', Interval: 1e9, Timeout: 30e9 }],
        },
      ],
    },
    task: {
      Config: { command: process.execPath, args: ['-e', PROGRAM] },
      Env: { DIRECTORY: directory },
      // On a busy machine, a task with so small a share of the CPU can take many seconds to log that it stops.
      KillTimeout: 30e9,
      Resources: { CPU: 20, MemoryMB: 128 },
      Templates: [
        {
          EmbeddedTmpl: 'SECRET={{ with nomadVar "nomad/jobs/web" }}{{ .secret }}{{ end }}',
          DestPath: 'secrets/env',
          Envvars: true,
          Splay: 0,
          Wait: { Min: 1e7, Max: 1e8 },
        },
      ],
    },
  });

/** A service of three instances that read a secret from a variable, in a region with ACLs. */
export class SecretService {
  api: BuiltAgent;
  readonly token: string;
  readonly #directory: string;

  private constructor(api: BuiltAgent, token: string, directory: string) {
    this.api = api;
    this.token = token;
    this.#directory = directory;
  }

  /** Bootstraps the ACLs, and resolves when all instances are healthy with the secret `first`. */
  static async start(
    api: BuiltAgent,
    { directory, name, nodes }: { readonly directory: string; readonly name: string; readonly nodes: number },
  ): Promise<SecretService> {
    const token = await new ApiClient(api.url).bootstrapAcl();
    const own = join(directory, `${name}-service`);
    mkdirSync(own);
    const service = new SecretService(api, token, own);
    service.accept('first');
    await eventually(async () => {
      const all = await api.json<readonly { Status: string }[]>('/v1/nodes', { token });
      expect(all.filter(({ Status }) => Status === 'ready')).toHaveLength(nodes);
      await service.setSecret('first');
    });
    await api.json('/v1/jobs', { method: 'PUT', token, body: { Job: webJob(own) } });
    await eventually(async () => {
      const healthy = (await service.#allocations()).filter(({ DeploymentStatus }) => DeploymentStatus?.Healthy);
      expect([healthy.length, new Set(healthy.map(({ NodeID }) => NodeID)).size]).toEqual([COUNT, nodes]);
    });
    return service;
  }

  /** Makes the instances with this secret healthy. */
  accept(secret: string): void {
    writeFileSync(join(this.#directory, secret), '');
  }

  async setSecret(secret: string): Promise<void> {
    await this.api.json('/v1/var/nomad/jobs/web', { method: 'PUT', token: this.token, body: { Items: { secret } } });
  }

  /** Resolves when the instances listen with these secrets, in alphabetical order. */
  served(secrets: readonly string[]): Promise<void> {
    return eventually(() => {
      const latest = new Map(this.#log().map(([what, id, secret = '']) => [id, what === 'up' ? secret : '']));
      expect([...latest.values()].toSorted()).toEqual(secrets);
    });
  }

  /** How the instances have gone `down` and `up` since their first start. */
  changes(): readonly (string | undefined)[] {
    return this.#log()
      .slice(COUNT)
      .map(([what]) => what);
  }

  /** The texts of the events of each instance. */
  async events(): Promise<readonly (readonly string[])[]> {
    const all = await this.#allocations();
    return all.map(({ TaskStates }) => TaskStates?.['main']?.Events.map(({ DisplayMessage }) => DisplayMessage) ?? []);
  }

  /** Resolves when this many instances have said that they wait for another one. */
  waiting(count: number, { times = 1 } = {}): Promise<void> {
    const waits = (texts: readonly string[]): boolean =>
      texts.filter((text) => /^Waiting to restart: (allocation|other)/.test(text)).length >= times;
    return eventually(async () => expect((await this.events()).filter(waits)).toHaveLength(count));
  }

  #allocations(): Promise<readonly Alloc[]> {
    return this.api.json('/v1/job/web/allocations', { token: this.token });
  }

  #log(): readonly (readonly string[])[] {
    const lines = readFileSync(join(this.#directory, 'log'), 'utf8').trim().split('\n');
    return lines.map((line) => line.split(' '));
  }
}
