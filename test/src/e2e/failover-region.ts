import { expect } from '@jest/globals';
import { EtcdCluster } from '@steppe/state/testing';
import { eventually, ownLoopbackHost, ownLoopbackNetwork } from '@steppe/testing';
import { join } from 'node:path';
import { MockWebhook } from '../extensions/mock-webhook.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { root } from '../workspace/workspace-dirs.js';

/** Allows short-lived tokens and short cache times. The metrics are read before there is a token. */
const ACL = `acl { enabled = true token_min_expiration_ttl = "1s" token_ttl = "1s" policy_ttl = "1s" role_ttl = "1s" }
telemetry { require_acl = false }`;
/** Nodes learn of servers from their heartbeats, and none goes down during a test. */
const HEARTBEATS = 'min_heartbeat_ttl = "1s" heartbeat_grace = "5m"';
const RAW_EXEC = 'plugin "raw_exec" { config { enabled = true } }';

interface Gauge {
  readonly Name: string;
  readonly Value: number;
  readonly Labels: Readonly<Record<string, string>>;
}

export const rpcAddress = ({ host }: BuiltAgent): string => `${host}:4647`;

export async function countServedNodes(server: BuiltAgent): Promise<number> {
  const { Gauges } = await server.json<{ Gauges: Gauge[] }>('/v1/metrics');
  const isReverse = ({ Name, Labels }: Gauge) => Name.endsWith('rpc.sessions') && Labels['direction'] === 'reverse';
  return Gauges.find(isReverse)?.Value ?? 0;
}

/**
 * Region `one` has ACLs, three workers, and three servers that share an etcd and report failed deployments to a webhook.
 * Region `two` has only the server `far`.
 */
export class FailoverRegion {
  readonly webhook = new MockWebhook();
  readonly servers: BuiltAgent[] = [];
  readonly workers: BuiltAgent[] = [];
  readonly #cluster = new Cluster();
  readonly #hosts = [ownLoopbackHost(), ownLoopbackHost(), ownLoopbackHost()] as const;
  readonly far = this.#cluster.addServer({ name: 'far', region: 'two', seeds: [this.#hosts[0]] });

  /** The workers are told only of the first server, and register before the others start. */
  async start(): Promise<void> {
    const [cluster, seeds] = [this.#cluster, this.#hosts];
    const etcd = new EtcdCluster({ network: ownLoopbackNetwork() });
    cluster.onStop(() => etcd.stop());
    await etcd.start();
    const server = `${HEARTBEATS}
      state { engine = "etcd" etcd { addresses = ${JSON.stringify(etcd.addresses)} prefix = "/test" lease_ttl = "4s" } }`;
    const config = `${ACL}
      extension "webhook" {
        module = "${join(root, 'docs/extending/dist/deployment-webhook.js')}"
        config { url = "${await this.webhook.start()}" }
      }`;
    for (const [i, host] of seeds.entries()) {
      this.servers.push(cluster.addServer({ name: `s${i}`, host, seeds, server, config }));
      this.workers.push(cluster.addWorker({ name: `w${i}`, servers: [seeds[0]], config: `${ACL} ${RAW_EXEC}` }));
    }
    const [first, ...later] = this.servers as [BuiltAgent, ...BuiltAgent[]];
    await first.start();
    await Promise.all(this.workers.map((worker) => worker.start()));
    await eventually(async () => expect(await countServedNodes(first)).toBe(this.workers.length));
    for (const each of [...later, this.far]) await each.start();

    const { followers } = await this.waitForLeader();
    const token = await followers[0].bootstrapAcl();
    for (const agent of cluster.running) agent.token = token;
  }

  stop(): Promise<void> {
    return this.#cluster.stop();
  }

  /** Waits until these servers agree that one of them leads. */
  waitForLeader(
    among: readonly BuiltAgent[] = this.servers,
  ): Promise<{ readonly leader: BuiltAgent; readonly followers: readonly [BuiltAgent, BuiltAgent] }> {
    return eventually(async () => {
      const answers = await Promise.all(among.map((each) => each.json<string>('/v1/status/leader')));
      const leader = among.find((each) => answers.every((answer) => answer === rpcAddress(each)));
      if (leader === undefined) throw new Error(`no common leader: ${answers.join(', ')}`);
      return { leader, followers: this.servers.filter((each) => each !== leader) as [BuiltAgent, BuiltAgent] };
    });
  }
}
