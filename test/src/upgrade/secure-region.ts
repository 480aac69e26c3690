import { createCa } from '@steppe/certificates';
import { isAlive } from '@steppe/runtime/internal';
import { deferCleanup, eventually, killProcessesIn, writeFiles } from '@steppe/testing';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ApiClient } from '../kit/api-client.js';
import type { AllocationStub } from './region-operator.js';
import { startProgram, type Release } from './releases.js';
import { storedHost } from './stored-regions.js';

/** The date on the programs' clocks when a recording begins. It is in the past, so that the certificates are valid everywhere. */
export const RECORDED_MS = Date.UTC(2026, 0, 2);
/** Later than the end of any recording, and before anything is collected. */
export const NOW_MS = RECORDED_MS + 20 * 60_000;

/** OpenSSL checks certificates against the real clock, so they must last. */
export const CENTURY_HOURS = 876_000;

export const NO_CONSUL = 'consul { auto_advertise = false server_auto_join = false client_auto_join = false }';

export const shiftClock = (byMs: number): string => `const { now } = Date; Date.now = () => now() + ${byMs};`;

/** The value of `NODE_OPTIONS` with which programs first run this code. */
export const preloading = (code: string): string => `--import=data:text/javascript,${encodeURIComponent(code)}`;

/** Writes a directory for `init -keys-from`, with a CA that lasts a century. */
export async function writeLastingKeys(directory: string): Promise<void> {
  const ca = await createCa({ name: 'Test CA', nowMs: RECORDED_MS, lifetimeMs: CENTURY_HOURS * 3_600_000 });
  const secret = randomBytes(32).toString('base64');
  writeFiles(directory, { 'ca.pem': ca.certificate, 'ca-key.pem': ca.key, 'state-secret': secret });
}

/** The server runs `steppe init`, and the worker `steppe-worker join`. */
type Machine = 'server' | 'worker';

/** The tokens and replies that the release gave to its users, in `issued.json`. */
export interface Issued {
  readonly joinToken: string;
  readonly revokedJoinToken: string;
  readonly loginJwt: string;
  readonly vaultToken: string;
  /** Responses of the API, by path. */
  readonly replies: Readonly<Record<string, unknown>>;
}

interface SecureRegionOptions {
  readonly directory: string;
  readonly checkout: string;
  readonly nowMs: number;
  /** Chooses the addresses. The stored regions have 0 to 3, and 5. */
  readonly network?: number;
}

/**
 * Two machines with TLS, each with a directory for its agent and its saved connection. Their programs run at a chosen date,
 * because join tokens, logins and leases cannot be made to last.
 */
export class SecureRegion {
  readonly release: Release;
  readonly directory: string;
  readonly hosts: Readonly<Record<Machine | 'vault', string>>;
  readonly #checkout: string;
  readonly #nodeOptions: string;

  constructor(release: Release, { directory, checkout, nowMs, network = 0 }: SecureRegionOptions) {
    const host = (n: number): string => storedHost(release, network, n);
    // The commands leave agents in the background.
    deferCleanup(() => killProcessesIn(directory));
    this.release = release;
    this.directory = directory;
    this.hosts = { server: host(1), worker: host(2), vault: host(3) };
    this.#checkout = checkout;
    this.#nodeOptions = preloading(shiftClock(nowMs - Date.now()));
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  /** Runs a command with the saved connection of a machine. @returns its standard output */
  async run(machine: string, args: readonly string[], app: Machine = 'server'): Promise<string> {
    const environment = {
      XDG_CONFIG_HOME: this.path(`${machine}/home`),
      XDG_CACHE_HOME: this.path(`${machine}/cache`),
      NODE_OPTIONS: this.#nodeOptions,
    };
    const program = startProgram(this.#checkout, app, args, environment);
    if ((await program.exit) !== 0) throw new Error(`${args.join(' ')}:\n${program.output}`);
    return program.stdout;
  }

  /** Runs a command on the server. @param line - is split at its spaces */
  steppe(line: string, ...paths: readonly string[]): Promise<string> {
    return this.run('server', [...line.split(' '), ...paths]);
  }

  init(...flags: readonly string[]): Promise<string> {
    return this.run('server', ['init', `-dir=${this.path('server')}`, ...flags]);
  }

  /** Writes the files of a server whose certificates last a century, and does not start it. */
  async prepareServer(): Promise<void> {
    await writeLastingKeys(this.path('keys'));
    const lifetime = [`-keys-from=${this.path('keys')}`, `-certificate-ttl=${CENTURY_HOURS}h`];
    await this.init('-single', '-name=server', `-address=${this.hosts.server}`, ...lifetime, '-no-start');
    rmSync(this.path('keys'), { recursive: true });
  }

  join(machine: string, token: string, ...flags: readonly string[]): Promise<string> {
    const own = [`-dir=${this.path(machine)}`, `-name=${machine}`, `-address=${this.hosts.worker}`];
    return this.run(machine, ['join', ...own, ...flags, this.hosts.server, token], 'worker');
  }

  /** The server's API, with the management token. */
  get api(): ApiClient {
    const token = this.read('server/server-keys/management.token').trim();
    return new ApiClient(`https://${this.hosts.server}:4646`, token, this.read('server/server-keys/ca.pem'));
  }

  /** Sends a request that must succeed, by default with the management token. With a body, its method is `PUT`. */
  request<T>(path: string, body?: object, token?: string): Promise<T> {
    return this.api.json(path, { ...(body && { method: 'PUT', body }), ...(token !== undefined && { token }) });
  }

  async createJoinToken(): Promise<string> {
    return /steppe1-\S+/.exec(await this.run('server', ['join-token', 'create', '-role=client']))?.[0] ?? '';
  }

  /** Waits until a job has this many allocations, all of which run. */
  waitForJob(id: string, count = 1): Promise<readonly AllocationStub[]> {
    return eventually(async () => {
      const all = await this.request<readonly AllocationStub[]>(`/v1/job/${id}/allocations`);
      if (all.length === count && all.every(({ ClientStatus }) => ClientStatus === 'running')) return all;
      throw new Error(`${id} does not run: ${JSON.stringify(all)}`);
    });
  }

  async stopAgent(pidFile: string): Promise<void> {
    if (!existsSync(this.path(pidFile))) return;
    const pid = Number(this.read(pidFile));
    if (isAlive(pid)) process.kill(pid, 'SIGTERM');
    await eventually(() => {
      if (isAlive(pid)) throw new Error(`the agent of ${pidFile} does not stop`);
    });
    // On another machine, the ID would be that of an unrelated process.
    rmSync(this.path(pidFile));
  }

  /** Stops the agents, and kills their tasks. The server is first, so that the worker cannot free its restart slot. */
  async stop(): Promise<void> {
    await this.stopAgent('server/server-data/agent.pid');
    await this.stopAgent('worker/worker-data/agent.pid');
    killProcessesIn(this.directory);
  }
}
