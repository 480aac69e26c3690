import { eventually, ownLoopbackHost, Program, removeDirectory } from '@steppe/testing';
import { copyFileSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { finished, steppe, steppeWorker } from '../e2e/built-agent.js';
import { root } from '../workspace/workspace-dirs.js';

export interface ExtendedClusterOptions {
  /** The body of each extension's `config` block, by the name of its example in docs/extending. */
  readonly examples: Readonly<Record<string, string>>;
  readonly withAcls?: boolean;
  /** The directory of a project that has installed the programs; default those of the checkout. */
  readonly installedIn?: string;
}

export interface RequestOptions {
  readonly method?: string;
  readonly body?: unknown;
  /** Default: the management token. */
  readonly token?: string;
  /** The agent that gets the request; default the server. */
  readonly via?: Role;
}

type Role = 'server' | 'worker';

/** The stock programs, a server and a worker with data directories, which both load the same extensions. */
export class ExtendedCluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'steppe-extended-'));
  readonly #hosts = { server: ownLoopbackHost(), worker: ownLoopbackHost() };
  readonly #programs = new Map<Role, Program>();
  readonly #options: ExtendedClusterOptions;
  /** The management token; empty without ACLs. */
  token = '';

  constructor(options: ExtendedClusterOptions) {
    this.#options = options;
    // No `node_modules` is near these copies, so they can only import what the programs provide.
    for (const name of Object.keys(options.examples)) {
      copyFileSync(join(root, 'docs/extending/dist', `${name}.js`), join(this.directory, `${name}.mjs`));
    }
  }

  /** Resolves when the worker's node is ready. */
  async start(): Promise<void> {
    await this.#launch('server');
    await eventually(async () => {
      if (!(await this.json<string>('/v1/status/leader')).includes(':')) throw new Error('no leader');
    });
    if (this.#options.withAcls === true) {
      this.token = (await this.json<{ readonly SecretID: string }>('/v1/acl/bootstrap', { method: 'PUT' })).SecretID;
    }
    await this.#launch('worker');
    await eventually(async () => {
      const [node] = await this.json<readonly { readonly Status: string }[]>('/v1/nodes');
      if (node?.Status !== 'ready') throw new Error('the node is not ready');
    });
  }

  async stop(): Promise<void> {
    for (const role of ['worker', 'server'] as const) await this.#end(role);
    removeDirectory(this.directory);
  }

  async restart(role: Role): Promise<void> {
    await this.#end(role);
    await this.#launch(role);
  }

  urlOf(role: Role): string {
    return `http://${this.#hosts[role]}:4646`;
  }

  /** What an agent has printed since its last start. */
  outputOf(role: Role): string {
    return this.#programs.get(role)?.output ?? '';
  }

  async request(
    path: string,
    { method = 'GET', body, token = this.token, via = 'server' }: RequestOptions = {},
  ): Promise<{ readonly status: number; readonly text: string }> {
    const response = await fetch(this.urlOf(via) + path, {
      method,
      headers: token === '' ? {} : { 'X-Nomad-Token': token },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: response.status, text: await response.text() };
  }

  /** @throws unless the status is 200 */
  async json<T>(path: string, options?: RequestOptions): Promise<T> {
    const { status, text } = await this.request(path, options);
    if (status !== 200) throw new Error(`${path}: ${status} ${text}`);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** Runs a command, such as `job run`, against the server. */
  command(name: string, ...args: readonly string[]): ReturnType<typeof finished> {
    return finished(steppe(...name.split(' '), `-address=${this.urlOf('server')}`, `-token=${this.token}`, ...args));
  }

  async #launch(role: Role): Promise<void> {
    const file = join(this.directory, `${role}.hcl`);
    writeFileSync(file, this.#configOf(role));
    const program = this.#run(role, `-config=${file}`);
    this.#programs.set(role, program);
    await program.waitFor('==> Steppe agent started!');
  }

  #run(role: Role, flag: string): Program {
    const { installedIn } = this.#options;
    if (installedIn === undefined) return role === 'server' ? steppe('agent', flag) : steppeWorker(flag);
    const bin = join(installedIn, 'node_modules/.bin');
    return role === 'server'
      ? new Program(join(bin, 'steppe'), ['agent', flag])
      : new Program(join(bin, 'steppe-worker'), [flag]);
  }

  async #end(role: Role): Promise<void> {
    const program = this.#programs.get(role);
    program?.kill('SIGINT');
    await program?.exit;
  }

  #configOf(role: Role): string {
    const host = this.#hosts[role];
    const extensions = Object.entries(this.#options.examples).map(
      ([name, config]) => `extension "${name}" {
        module = "./${name}.mjs"
        config {
          ${config}
        }
      }`,
    );
    const server = 'server {\n enabled = true\n bootstrap_expect = 1\n}';
    const client = `client {
        enabled = true
        servers = ["${this.#hosts.server}:4647"]
        network_interface = "lo"
        options { "driver.allowlist" = "raw_exec,node" "alloc_dir.mounts" = "false" }
      }
      plugin "raw_exec" { config { enabled = true } }`;
    return `name = "${role}"
      data_dir = "${join(this.directory, role)}"
      bind_addr = "${host}"
      advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
      acl { enabled = ${this.#options.withAcls === true} }
      ${role === 'server' ? server : client}
      ${extensions.join('\n')}`;
  }
}
