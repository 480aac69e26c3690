import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IngressCluster } from '../../ingress/ingress-cluster.js';
import { ADDRESSES } from '../../docs/page-reader.js';
import { flood, type FloodDeps, type FloodReport, type FloodSettings } from '../flood.js';

const SERVER = `https://${ADDRESSES['server-1']}:4646`;
const CA = '/run/shared/ca.pem';
/** Further addresses of the workstation, since a server limits the connections of each. */
const ALIASES = ['10.0.0.3', '10.0.0.4'];

export interface Reply {
  readonly status: number;
  readonly text: string;
}

/** A namespace with the limits of the guide, and all that its CI credential can do. Its app has the same name. */
export class Team {
  readonly name: string;
  readonly #cluster: IngressCluster;
  readonly #directory = createTempDirectory();
  #requests = 0;

  constructor(name: string, cluster: IngressCluster) {
    this.name = name;
    this.#cluster = cluster;
  }

  /** A command line of this team, to follow `env`. */
  get steppe(): string {
    return `STEPPE_CONNECTION="$(cat /run/shared/${this.name}.json)" steppe`;
  }

  get #token(): string {
    const credential = readFileSync(join(this.#cluster.hosts.shared, `${this.name}.json`), 'utf8');
    return (JSON.parse(credential) as { readonly token: string }).token;
  }

  async create(): Promise<void> {
    const { name } = this;
    await this.#cluster.steppe(`namespace apply -max-priority=50 -static-ports=none ${name}`);
    await this.#cluster.steppe(`connection export -app=${name} -namespace=${name} /run/shared/${name}.json`);
  }

  /** The test has no route to the hosts, so the workstation sends the request. */
  async request(method: string, path: string, body: object = {}): Promise<Reply> {
    const file = `${(this.#requests += 1)}.json`;
    writeFiles(this.#directory, { [file]: JSON.stringify(body) });
    const url = `${SERVER}/v1/${path}${path.includes('?') ? '&' : '?'}namespace=${this.name}`;
    const data = method === 'PUT' ? `-d @${join(this.#directory, file)}` : '';
    const output = await this.#cluster.run(
      `env curl -sS -m 100 --cacert ${CA} -H 'X-Nomad-Token: ${this.#token}' -X ${method} ${data} -w '%{http_code}' '${url}'`,
    );
    return { status: Number(output.slice(-3)), text: output.slice(0, -3) };
  }

  /** @returns whether the servers have accepted the job @throws an `Error` if they have failed instead of refusing it */
  async submit(job: object): Promise<boolean> {
    const { status, text } = await this.request('PUT', 'jobs', { Job: { ...job, Namespace: this.name } });
    if (status >= 500) throw new Error(`a job of ${this.name} got the status ${status}: ${text.slice(0, 300)}`);
    return status === 200;
  }

  /** It also comes from the address that all teams use, so only their tokens tell them apart. */
  async flood(
    settings: Pick<FloodSettings, 'id' | 'random' | 'writeShare' | 'lastsMs'>,
    probe: FloodDeps['probe'],
  ): Promise<FloodReport> {
    await this.#cluster.run(ALIASES.map((alias) => `ip address replace ${alias}/24 dev eth0`).join('\n'));
    const addresses = [ADDRESSES.workstation, ...ALIASES];
    return flood(
      { ...settings, urls: [SERVER], addresses, namespace: this.name, token: this.#token, ca: CA },
      { runModule: (file) => this.#cluster.run(`env node ${file}`), probe },
    );
  }

  async purgeJobs(): Promise<void> {
    for (const { ID } of JSON.parse((await this.request('GET', 'jobs')).text) as readonly { readonly ID: string }[])
      await this.request('DELETE', `job/${ID}?purge=true`);
  }
}

export interface TaggedJob {
  readonly id: string;
  /** Without `traefik.` */
  readonly tags: readonly string[];
  readonly count?: number;
  /** The number of services, each of which has all tags. */
  readonly services?: number;
  readonly meta?: Readonly<Record<string, string>>;
  /** Default: one that only sleeps, so its routes answer 502. */
  readonly task?: object;
}

export const taggedJob = ({ id, tags, count = 1, services = 1, meta = {}, task }: TaggedJob): object => ({
  ID: id,
  Update: { MaxParallel: 0 },
  TaskGroups: [
    {
      Name: 'web',
      Count: count,
      Meta: meta,
      Update: { MaxParallel: 0 },
      EphemeralDisk: { SizeMB: 10 },
      Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
      Services: Array.from({ length: services }, (_, n) => ({
        Name: n === 0 ? id : `${id}-${n}`,
        Provider: 'nomad',
        PortLabel: 'http',
        Tags: ['enable=true', ...tags].map((tag) => `traefik.${tag}`),
      })),
      Tasks: [
        {
          Name: 'task',
          Driver: 'exec',
          Config: { command: '/bin/sleep', args: ['86400'] },
          Resources: { CPU: 10, MemoryMB: 16 },
          LogConfig: { MaxFiles: 1, MaxFileSizeMB: 1 },
          ...task,
        },
      ],
    },
  ],
});
