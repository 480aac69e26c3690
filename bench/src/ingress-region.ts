// A server and a node with the ingress, whose apps are answered by this process.
import { Cluster, type BuiltAgent } from '@steppe/test/kit';
import { eventually, freePort, MockServer } from '@steppe/testing';
import { chmodSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Duplex } from 'node:stream';

/** The domain of the first app. */
export const HOST = 'app0.example.test';

/** This process answers in the place of every instance, so it sees the checks and the requests. */
export class Instance {
  isFailing = false;
  failedMs: number | undefined;
  /** By the path, which names the proxy. */
  readonly lastMs = new Map<string, number>();
  readonly server = MockServer.start(({ url = '' }, response) => {
    this.lastMs.set(url, performance.now());
    if (url === '/health' && this.isFailing) this.failedMs ??= performance.now();
    response.writeHead(url === '/health' && this.isFailing ? 500 : 200).end();
  });
}

function holdSocket(_: unknown, socket: Duplex): void {
  socket
    .on('error', () => undefined)
    .on('end', () => socket.destroy())
    .resume();
  socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
}

async function addApp(server: BuiltAgent, name: string): Promise<readonly Instance[]> {
  const instances = [new Instance(), new Instance()];
  const groups = instances.map(async (each, at) => {
    const { port, raw } = await each.server;
    raw.on('upgrade', holdSocket);
    const Tags = [
      'traefik.enable=true',
      `traefik.http.routers.steppe_default_${name}.rule=Host(\`${name}.example.test\`)`,
    ];
    const Checks = [{ Type: 'http', Path: '/health', Interval: 2e9, Timeout: 2e9 }];
    return {
      Name: `web${at}`,
      // This process listens on the port, so the node would refuse to make it private.
      Meta: { steppe_private_ports: '' },
      EphemeralDisk: { SizeMB: 101 },
      Networks: [{ ReservedPorts: [{ Label: 'http', Value: port }] }],
      Services: [{ Name: name, Provider: 'nomad', PortLabel: 'http', Tags, Checks }],
      Tasks: [
        {
          Name: 'app',
          Driver: 'raw_exec',
          Config: { command: 'sleep', args: ['1h'] },
          Resources: { CPU: 1, MemoryMB: 10 },
        },
      ],
    };
  });
  await server.json('/v1/jobs', {
    method: 'PUT',
    body: { Job: { ID: name, Meta: { steppe_deploy: 'true' }, TaskGroups: await Promise.all(groups) } },
  });
  return instances;
}

export class IngressRegion {
  readonly server: BuiltAgent;
  readonly worker: BuiltAgent;
  /** Two for each app. */
  readonly instances: Instance[] = [];
  readonly #cluster = new Cluster();
  readonly #traefik: string;

  constructor(traefik: string) {
    const server = this.#cluster.addServer({ name: 'server', config: 'service_discovery { only_healthy = true }' });
    const visible = ['/bin', '/etc', '/lib', '/lib64', '/usr', dirname(realpathSync(traefik))].map(
      (path) => `"${path}" = "${path}"`,
    );
    const worker = this.#cluster.addWorker({
      servers: [server.host],
      config: `plugin "raw_exec" {\nconfig { enabled = true }\n}\nclient {\nnetwork_interface = "lo"\ngc_max_allocs = 500\nchroot_env {\n${visible.join('\n')}\n}\n}`,
    });
    chmodSync(dirname(worker.dataDir), 0o755);
    this.server = server;
    this.worker = worker;
    this.#traefik = realpathSync(traefik);
  }

  async start(): Promise<void> {
    await this.#cluster.start();
    await this.enable(`-program=${this.#traefik}`, `-acme-server=https://127.0.0.1:${await freePort()}`);
  }

  async enable(...flags: readonly string[]): Promise<void> {
    const { code, text } = await this.server.command('ingress enable', ...flags);
    if (code !== 0) throw new Error(text);
  }

  /** Adds apps up to this number, and waits until all have been checked. */
  async fill(apps: number): Promise<void> {
    const { server, instances } = this;
    while (instances.length < 2 * apps) instances.push(...(await addApp(server, `app${instances.length / 2}`)));
    await eventually(async () => {
      const waiting = instances.filter(({ lastMs }) => !lastMs.has('/health'));
      if (waiting.length > 0) throw new Error(`${waiting.length} instances have not been checked`);
    });
  }

  async stop(): Promise<void> {
    await this.#cluster.stop();
    for (const each of this.instances) await (await each.server).close();
  }
}
