import { textFromBytes } from '@steppe/template';
import { ConsulServer, eventually, hasConsul, hasVault, jobSpec, trustWorkloads, VaultServer } from '@steppe/testing';
import { ApiProxy } from '../import/api-proxy.js';
import { IsolatedNomad, nomadObstacle } from '../import/isolated-nomad.js';
import { ApiClient } from '../kit/api-client.js';
import { Cluster } from '../kit/cluster.js';

/** The result of a template that fails its task. The texts of errors are not compared. */
export const FAILS = '(fails)';

const SEPARATOR = '\n~~next case~~';

interface Both<T> {
  readonly nomad: T;
  readonly steppe: T;
}

interface Alloc {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: { readonly main?: { readonly Events: readonly { readonly DisplayMessage: string }[] } } | null;
}

interface Outcome {
  /** The content of `local/out`; `undefined` if the task has failed. */
  readonly output: string | undefined;
  /** One task event per line. */
  readonly events: string;
}

/** Why the comparison cannot run here, if so. */
export function comparisonObstacle(): string | undefined {
  if (!hasVault) return 'vault is not installed';
  return hasConsul ? nomadObstacle() : 'consul is not installed';
}

/** A real Nomad and a built Steppe, both with ACLs, that use the same Vault and the same Consul. */
export class Comparison {
  readonly consul = new ConsulServer({ connect: true });
  vault!: VaultServer;
  nomad!: ApiClient;
  steppe!: ApiClient;
  readonly #cluster = new Cluster({ hasAcl: true });
  #jobs = 0;

  async start(): Promise<void> {
    const cluster = this.#cluster;
    cluster.onStop(() => this.consul.stop());
    [this.vault] = await Promise.all([VaultServer.start(), this.consul.restart()]);
    cluster.onStop(() => this.vault.stop());
    const config = this.#config();
    const nomad = new IsolatedNomad(cluster.directory, {
      config,
      peers: [`${this.vault.host}:8200`, this.consul.address],
    });
    cluster.onStop(() => nomad.kill());
    const proxy = await ApiProxy.start({ socketPath: nomad.socketPath });
    cluster.onStop(() => proxy.close());
    this.nomad = new ApiClient(proxy.url);
    this.steppe = cluster.addServer({ name: 'alder', config });
    await Promise.all([cluster.start(), nomad.started().then(() => this.nomad.bootstrapAcl())]);
    const urls = await this.onBoth(async ({ url }) => `${url}/.well-known/jwks.json`);
    const policy = 'path "*" { capabilities = ["create", "read", "update", "list"] }';
    await trustWorkloads(this.vault, urls.steppe, { policy });
    const method = {
      jwks_pairs: [{ jwks_url: urls.nomad }, { jwks_url: urls.steppe }],
      jwt_supported_algs: ['EdDSA', 'RS256'],
      default_role: 'nomad-workloads',
    };
    await eventually(() => this.vault.request('PUT', 'auth/jwt-nomad/config', method));
  }

  stop(): Promise<void> {
    return this.#cluster.stop();
  }

  async onBoth<T>(work: (agent: ApiClient) => Promise<T>): Promise<Both<T>> {
    const [nomad, steppe] = await Promise.all([work(this.nomad), work(this.steppe)]);
    return { nomad, steppe };
  }

  /**
   * Renders templates of one line each. They share one job, and each one that fails costs another.
   * @returns the output or {@link FAILS}, by template
   */
  render(templates: readonly string[]): Promise<Both<Record<string, string>>> {
    return this.onBoth((agent) => this.#render(agent, templates));
  }

  /** Runs a batch job to its end. @param task - replaces fields of its task, which must leave the file `local/out` */
  async run(agent: ApiClient, task: object): Promise<Outcome> {
    this.#jobs += 1;
    const Job = jobSpec(`case-${this.#jobs}`, {
      job: { Type: 'batch' },
      group: {
        RestartPolicy: { Attempts: 0, Mode: 'fail' },
        ReschedulePolicy: { Attempts: 0, Unlimited: false },
        EphemeralDisk: { SizeMB: 10 },
      },
      task: {
        Config: { command: '/bin/true' },
        Resources: { CPU: 1, MemoryMB: 64 },
        LogConfig: { Disabled: true, MaxFiles: 1, MaxFileSizeMB: 1 },
        Vault: {},
        ...task,
      },
    });
    await agent.put('/v1/jobs', { Job });
    return eventually(async () => {
      const [alloc] = await agent.json<readonly Alloc[]>(`/v1/job/${Job.ID}/allocations`);
      const events = (alloc?.TaskStates?.main?.Events ?? []).map(({ DisplayMessage }) => DisplayMessage).join('\n');
      if (alloc?.ClientStatus === 'failed') return { output: undefined, events };
      if (alloc?.ClientStatus !== 'complete') throw new Error(`the job has not ended on ${agent.url}: ${events}`);
      const headers = { 'X-Nomad-Token': agent.token };
      const file = await fetch(`${agent.url}/v1/client/fs/cat/${alloc.ID}?path=main/local/out`, { headers });
      if (!file.ok) throw new Error(await file.text());
      return { output: textFromBytes(new Uint8Array(await file.arrayBuffer())), events };
    });
  }

  async #render(agent: ApiClient, templates: readonly string[]): Promise<Record<string, string>> {
    if (templates.length === 0) return {};
    const block = { EmbeddedTmpl: templates.join(SEPARATOR), DestPath: 'local/out', ChangeMode: 'noop' };
    const { output, events } = await this.run(agent, { Templates: [block] });
    if (output !== undefined) {
      const parts = output.split(SEPARATOR);
      return Object.fromEntries(templates.map((template, n) => [template, parts[n] ?? '']));
    }
    // Nomad also redacts an empty value, which it finds between all characters.
    const line = /: :(\d+):/.exec(events.replaceAll('[redacted]', ''))?.[1];
    const failed = templates[Number(line) - 1];
    if (failed === undefined) throw new Error(`the task has failed on ${agent.url}: ${events}`);
    const others = templates.filter((template) => template !== failed);
    return { ...(await this.#render(agent, others)), [failed]: FAILS };
  }

  #config(): string {
    return `
      vault { enabled = true address = "${this.vault.address}" default_identity { aud = ["vault.io"] ttl = "1h" } }
      consul { address = "${this.consul.address}" auto_advertise = false server_auto_join = false client_auto_join = false }
      plugin "raw_exec" { config { enabled = true } }
      client {
        enabled = true
        network_interface = "lo"
        cpu_total_compute = 4000
        # Files are read after their task has ended.
        gc_max_allocs = 1000
        gc_disk_usage_threshold = 100
        gc_inode_usage_threshold = 100
        options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" }
        template {
          wait { min = "10ms" max = "100ms" }
          vault_retry { attempts = 3 backoff = "100ms" }
        }
      }`;
  }
}
