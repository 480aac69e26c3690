import { Secret } from '@steppe/domain';
import { deriveClientKey } from '@steppe/rpc/internal';
import type { Program } from '@steppe/testing';
import { removeDirectory } from '@steppe/testing';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { steppe, steppeWorker } from './built-agent.js';
import { killTasksIn } from './kill-tasks.js';

/** The encryption key for gossip and RPC. */
export const CLUSTER_KEY = Buffer.alloc(32, 5).toString('base64');

export interface RunningAgent {
  readonly name: string;
  readonly host: string;
  readonly url: string;
  readonly program: Program;
}

export interface ServerSettings {
  readonly name: string;
  readonly host: string;
  /** Hosts of the servers to join. */
  readonly seeds: readonly string[];
  /** Whether startup requires a successful join; otherwise the agent keeps trying in the background. */
  readonly joinFirst?: boolean;
  readonly region: string;
  /** Additional content of the `server` block. */
  readonly server: string;
  /** Additional configuration beside the `server` block. */
  readonly rest?: string;
}

/** Built agents with their own configuration files and data directories, for one test file. */
export class ClusterAgents {
  readonly folder = mkdtempSync(join(tmpdir(), 'steppe-cluster-'));
  readonly running = new Set<RunningAgent>();

  /** Starts a server and resolves when it is up. */
  async server(settings: ServerSettings): Promise<RunningAgent> {
    const { name, host } = settings;
    return this.#launched(name, host, steppe('agent', `-config=${this.serverFile(settings)}`));
  }

  /** Writes the configuration of a server. @returns its path */
  serverFile({ name, host, seeds, joinFirst = false, region, server, rest = '' }: ServerSettings): string {
    const seeding = `${joinFirst ? 'start_join' : 'retry_join'} = ${JSON.stringify(seeds)}`;
    return this.#file(
      name,
      host,
      `region = "${region}"
       server {
         enabled = true
         encrypt = "${CLUSTER_KEY}"
         server_join { ${seeding} retry_interval = "1s" }
         ${server}
       }
       ${rest}`,
    );
  }

  /** Starts a client agent in region `one`. */
  async worker(name: string, host: string, servers: readonly string[], rest = ''): Promise<RunningAgent> {
    return this.#launched(name, host, steppeWorker(`-config=${this.workerFile(name, host, servers, rest)}`));
  }

  /** Starts a client agent without a region or a client key. */
  async plainWorker(name: string, host: string, settings: string): Promise<RunningAgent> {
    return this.#launched(name, host, steppeWorker(`-config=${this.#file(name, host, settings)}`));
  }

  /** Writes the configuration of a client agent. @returns its path */
  workerFile(name: string, host: string, servers: readonly string[], rest = ''): string {
    return this.#file(
      name,
      host,
      `region = "one"
       client {
         key     = "${deriveClientKey(new Secret(CLUSTER_KEY)).reveal()}"
         servers = ${JSON.stringify(servers.map((each) => `${each}:4647`))}
       }
       ${rest}`,
    );
  }

  /** Sends a signal and waits for the exit, except when pausing the agent. */
  async end(agent: RunningAgent, signal: NodeJS.Signals): Promise<void> {
    agent.program.kill(signal);
    if (signal === 'SIGSTOP') return;
    this.running.delete(agent);
    await agent.program.exit;
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.running].map((agent) => this.end(agent, 'SIGKILL')));
    killTasksIn(this.folder);
  }

  /** Removes all files after the last test. */
  removeFiles(): void {
    removeDirectory(this.folder);
  }

  #file(name: string, host: string, text: string): string {
    const path = join(this.folder, `${name}.hcl`);
    writeFileSync(
      path,
      `name = "${name}"
       bind_addr = "${host}"
       advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
       data_dir = "${join(this.folder, name)}"
       enable_debug = true
       ${text}`,
    );
    return path;
  }

  async #launched(name: string, host: string, program: Program): Promise<RunningAgent> {
    const agent = { name, host, url: `http://${host}:4646`, program };
    this.running.add(agent);
    await program.waitFor('==> Steppe agent started!');
    return agent;
  }
}

export interface PlainReply {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
}

/** The time limit for replies is generous, and still lets `eventually` repeat a request that hangs. */
const REPLY_WITHIN_MS = 60_000;

export interface RequestSettings {
  readonly method?: string;
  /** Sent as JSON. */
  readonly body?: object;
  readonly withinMs?: number;
}

/**
 * Sends a request. Always settles in time: `fetch` alone can wait forever for the body of a reply whose server was
 * killed, even with a signal that times out.
 */
export async function request(
  url: string,
  { method = 'GET', body, withinMs = REPLY_WITHIN_MS }: RequestSettings = {},
): Promise<PlainReply> {
  const abort = new AbortController();
  const settings = { method, signal: abort.signal, ...(body === undefined ? {} : { body: JSON.stringify(body) }) };
  const reply = fetch(url, settings).then(async (response) => {
    const text = await response.text();
    return { status: response.status, headers: response.headers, text };
  });
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const error = new Error(`${url} did not reply within ${withinMs} ms`);
      reject(error);
      abort.abort(error);
    }, withinMs);
  });
  try {
    return await Promise.race([reply, late]);
  } finally {
    clearTimeout(timer);
  }
}

export const get = (url: string): Promise<PlainReply> => request(url);

/** @throws an `Error` for any status other than 200 */
export async function getJson<T>(url: string): Promise<T> {
  const { status, text } = await get(url);
  if (status !== 200) throw new Error(`${url}: ${status} ${text}`);
  return JSON.parse(text) as T;
}
