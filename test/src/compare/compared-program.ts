import { eventually } from '@steppe/testing';
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { FILES, TOKEN } from './files.js';

/** How a program answers one call. */
export interface Answer {
  readonly code: number | 'none in time';
  readonly out: string;
  readonly error: string;
}

/** A call must end within this time; some commands run until they are interrupted. */
const PATIENCE_MS = 15_000;

interface ComparedProgramOptions {
  readonly name: 'nomad' | 'steppe';
  /** The program and its first arguments. */
  readonly command: readonly [string, ...string[]];
  /** Its own directory, for its data and the files that commands read and write. */
  readonly directory: string;
}

/** One of the two programs, with its agent and the files that its commands use. */
export class ComparedProgram {
  readonly name: string;
  readonly #options: ComparedProgramOptions;
  readonly #files: string;
  readonly #cluster: Cluster;
  readonly #agent: BuiltAgent;

  constructor(options: ComparedProgramOptions) {
    this.#options = options;
    this.name = options.name;
    this.#cluster = new Cluster({ directory: options.directory, hasAcl: true });
    const [executable = '', runner] = [options.command.at(-1), options.command.slice(0, -1)];
    this.#agent = this.#cluster.add({ name: 'compared', executable, runner });
    this.#files = join(this.#cluster.directory, 'files');
    mkdirSync(this.#files, { recursive: true });
    for (const [name, content] of Object.entries(FILES)) writeFileSync(join(this.#files, name), content);
  }

  get url(): string {
    return this.#agent.url;
  }

  /** Starts the agent, and resolves when a leader is elected and its node can run tasks. */
  async start(): Promise<void> {
    await this.#agent.start({ config: configuration(this.#agent.host) });
    await eventually(async () => {
      const { status } = await fetch(`${this.url}/v1/agent/health`);
      if (status !== 200) throw new Error(`the agent of ${this.name} is not healthy:\n${this.#agent.program.output}`);
    });
  }

  /** Deletes all jobs before it stops the agent, because Nomad would leave their tasks and mounts behind. */
  async stop(): Promise<void> {
    if (!this.#agent.isStarted) return;
    for (const { ID } of await this.#list('/v1/jobs')) {
      await this.#request('DELETE', `/v1/job/${encodeURIComponent(String(ID))}?purge=true`);
    }
    await eventually(async () => {
      await this.#request('PUT', '/v1/system/gc');
      if (isMountedIn(this.#cluster.directory)) throw new Error(`${this.name} does not remove its tasks`);
    });
    await this.#cluster.stop('SIGINT');
  }

  /** Runs a command line. A placeholder such as `{node}` becomes the ID of the newest object of that kind. */
  async answer(line: string): Promise<Answer> {
    const { environment, words, input } = readLine(line);
    const resolved = await Promise.all(words.map((word) => this.#inFull(word)));
    const [program, ...first] = this.#options.command;
    const child = spawn(program, [...first, ...resolved], {
      cwd: this.#files,
      env: {
        PATH: process.env['PATH'],
        HOME: this.#files,
        NOMAD_ADDR: this.url,
        NOMAD_TOKEN: TOKEN,
        NOMAD_SKIP_DOCKER_IMAGE_WARN: '1',
        ...environment,
      },
      // Some commands read what is not a terminal.
      stdio: [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
    });
    const [out, error]: [Buffer[], Buffer[]] = [[], []];
    child.stdout?.on('data', (chunk: Buffer) => void out.push(chunk));
    child.stderr?.on('data', (chunk: Buffer) => void error.push(chunk));
    if (input !== undefined) child.stdin?.on('error', () => undefined).end(readFileSync(join(this.#files, input)));
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      child.kill('SIGKILL');
    }, PATIENCE_MS);
    const code = await new Promise<number | null>((resolve) => child.once('close', resolve));
    clearTimeout(timer);
    const [text, errorText] = [Buffer.concat(out).toString(), Buffer.concat(error).toString()];
    return {
      code: isLate || code === null ? 'none in time' : code,
      // Nomad adds its whole help text to an error in the flags, which hides the error.
      out: /^\s*Usage\b/.test(text) && errorText !== '' ? '' : text,
      error: errorText,
    };
  }

  /** Resolves when the agent answers a request with a list in which an object has these fields. */
  async waitFor(path: string, fields: Readonly<Record<string, unknown>>): Promise<void> {
    await eventually(async () => {
      const rows = await this.#list(path);
      if (!rows.some((row) => Object.entries(fields).every(([key, value]) => row[key] === value))) {
        throw new Error(`${path} of ${this.name} has no ${JSON.stringify(fields)}: ${JSON.stringify(rows)}`);
      }
    });
  }

  async #inFull(word: string): Promise<string> {
    const kind = /\{(\w+)\}/.exec(word)?.[1];
    if (kind === undefined) return word;
    const path = LISTS[kind];
    if (path === undefined) return word;
    const [newest] = (await this.#list(path)).toSorted((a, b) => Number(b['CreateIndex']) - Number(a['CreateIndex']));
    return word.replace(`{${kind}}`, (newest?.['ID'] ?? newest?.['AccessorID'] ?? 'none') as string);
  }

  async #list(path: string): Promise<readonly Readonly<Record<string, unknown>>[]> {
    return (await (await this.#request('GET', path)).json()) as readonly Readonly<Record<string, unknown>>[];
  }

  async #request(method: string, path: string): Promise<Response> {
    const response = await fetch(`${this.url}${path}`, { method, headers: { 'X-Nomad-Token': TOKEN } });
    if (!response.ok) throw new Error(`${path} of ${this.name}: ${response.status} ${await response.text()}`);
    return response;
  }
}

/** Whether something is mounted in a directory; always false without `/proc`. */
function isMountedIn(directory: string): boolean {
  try {
    return readFileSync('/proc/self/mounts', 'utf8').includes(` ${directory}/`);
  } catch {
    return false;
  }
}

/** Where the objects are whose IDs a command line names by their kind. */
const LISTS: Readonly<Record<string, string>> = {
  alloc: '/v1/allocations?namespace=*',
  deployment: '/v1/deployments?namespace=*',
  evaluation: '/v1/evaluations?namespace=*',
  node: '/v1/nodes',
  role: '/v1/acl/roles',
  service: '/v1/service/web?namespace=default',
  token: '/v1/acl/tokens',
  volume: '/v1/volumes?type=host',
};

/** Splits a line such as `NOMAD_TOKEN= job run - < web.hcl`. Single quotes hold words with spaces together. */
function readLine(line: string) {
  const words = Array.from(line.matchAll(/(?:'[^']*'|[^\s'])+/g), ([word]) => word.replaceAll("'", ''));
  const environment: Record<string, string> = {};
  while (/^[A-Z_]+=/.test(words[0] ?? '')) {
    const [name = '', value = ''] = (words.shift() ?? '').split('=');
    environment[name] = value;
  }
  const mark = words.indexOf('<');
  return mark === -1 ? { environment, words } : { environment, words: words.slice(0, mark), input: words[mark + 1] };
}

const configuration = (host: string): string => `
  disable_update_check = true
  server { enabled = true bootstrap_expect = 1 }
  client {
    enabled = true
    servers = ["${host}:4647"]
    options = {
      "driver.allowlist" = "raw_exec"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }
  plugin "raw_exec" { config { enabled = true } }
  consul { auto_advertise = false server_auto_join = false client_auto_join = false }
`;
