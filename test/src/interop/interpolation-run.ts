import { eventually, MockServer } from '@steppe/testing';
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LaunchOptions } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { interpolationJob } from './interpolation-job.js';

export type Values = Readonly<Record<string, string>>;

/** The result of the job, without the ids and paths that differ between runs. */
export interface Interpolated {
  /** By place, the values of the names that were resolved there. */
  readonly places: Readonly<Record<string, Values>>;
  /** Nomad's variables in the environment of the process. */
  readonly process: Values;
  /** Results in places with a few references. */
  readonly texts: Values;
}

export interface InterpolationRun {
  /** Default: Steppe. */
  readonly program?: LaunchOptions;
  readonly busybox: string;
  readonly configNames: readonly string[];
}

const URL_OF_AGENT = 'http://127.0.0.1:14646';
/** Port of the server for checks and artifact downloads. */
const PORT = 29_000;

/** Runs the job with references in every place on a new agent. */
export async function runInterpolationJob({ program, busybox, configNames }: InterpolationRun): Promise<Interpolated> {
  const cluster = new Cluster();
  const { directory } = cluster;
  chmodSync(directory, 0o755);
  mkdirSync(join(directory, 'volume'));
  const requests = new Map<string, string>();
  const server = await MockServer.start(
    ({ url = '', headers }, response) => {
      requests.set(url, String(headers['x-values']));
      response.end('content');
    },
    { port: PORT },
  );
  try {
    const config = configuration(directory, busybox);
    await cluster
      .add({ name: 'compared', host: '127.0.0.1', config, environment: { OF_AGENT: 'agent' } })
      .start(program);
    const Job = interpolationJob({ port: PORT, configNames });
    await eventually(() => ask('/v1/jobs', { method: 'PUT', body: JSON.stringify({ Job }) }));
    const result = await eventually(() => collect(requests));
    await ask('/v1/job/every?purge=true', { method: 'DELETE' });
    await eventually(async () => {
      await ask('/v1/client/gc');
      if (readFileSync('/proc/self/mounts', 'utf8').includes(directory)) throw new Error('the tasks still have mounts');
    });
    return result;
  } finally {
    await cluster.stop('SIGINT');
    await server.close();
  }
}

async function ask(path: string, init?: RequestInit): Promise<string> {
  const reply = await fetch(`${URL_OF_AGENT}${path}`, init);
  const text = await reply.text();
  if (!reply.ok) throw new Error(`${path}: ${text}`);
  return text;
}

async function collect(requests: ReadonlyMap<string, string>): Promise<Interpolated> {
  const allocations = await ask('/v1/job/every/allocations');
  const [{ ID = '', NodeID = '', ClientStatus = '' } = {}] = JSON.parse(allocations) as readonly Values[];
  if (ClientStatus !== 'running') throw new Error(allocations);
  const comparable = (text: string): string =>
    text
      .replaceAll(new RegExp(`/[\\w/.-]*/${ID}`, 'g'), 'DIRECTORY')
      .replaceAll(ID, 'ALLOCATION')
      .replaceAll(ID.slice(0, 8), 'SHORT')
      .replaceAll(NodeID, 'NODE')
      .replace(/eyJ[\w.-]+/g, 'TOKEN');
  const file = async (name: string): Promise<string> =>
    comparable(await ask(`/v1/client/fs/cat/${ID}?path=alloc/data/${name}`));
  const tags = async (name: string): Promise<string> => {
    const [instance] = JSON.parse(await ask(`/v1/service/${name}-dc1`)) as readonly { Tags: readonly string[] }[];
    return required(instance?.Tags.join('|'), `service ${name}`);
  };
  await file('main-done');
  const variables = resolved((await file('process')).split('\n'));
  const artifact = required(
    [...requests.keys()].find((path) => path.startsWith('/artifact/')),
    'download',
  );
  const places = {
    env: variables['IN_ENV'],
    meta: variables['NOMAD_META_all'],
    config: await file('config'),
    template: await file('template'),
    artifact: requests.get(artifact),
    'service of the group': await tags('group'),
    'service of the task': await tags('task'),
    'check of the group': requests.get('/check/group'),
    'check of the task': requests.get('/check/task'),
  };
  const isolated = await file('isolated');
  if (!isolated.includes('/mount')) throw new Error(`the isolated task has written only ${isolated}`);
  return {
    places: Object.fromEntries(
      Object.entries(places).map(([place, text]) => [place, resolved(comparable(required(text, place)).split('|'))]),
    ),
    process: Object.fromEntries(Object.entries(variables).filter(([name]) => /^NOMAD_(?!META_all$)/i.test(name))),
    texts: { artifact, isolated, syntax: await file('syntax'), files: await file('files') },
  };
}

function required(text: string | undefined, what: string): string {
  if (text === undefined) throw new Error(`there is no ${what} yet`);
  return text;
}

/** Reads `name=value` pairs, without those whose reference was left as it is or is empty. */
function resolved(pairs: readonly string[]): Values {
  const entries = pairs.map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)] as const);
  return Object.fromEntries(entries.filter(([name, value]) => value.trim() !== '' && value !== `\${${name}}`));
}

const configuration = (directory: string, busybox: string): string => `
  disable_update_check = true
  ports { http = 14646 rpc = 14647 serf = 14648 }
  server { enabled = true bootstrap_expect = 1 }
  client {
    enabled = true
    servers = ["127.0.0.1:14647"]
    node_class = "class"
    network_interface = "lo"
    cpu_total_compute = 4000
    gc_disk_usage_threshold = 99
    meta { "r-k" = "rack" address = "127.0.0.1" network = "loopback" }
    host_network "loopback" { cidr = "127.0.0.1/32" }
    host_volume "volume" { path = "${join(directory, 'volume')}" }
    chroot_env { "${busybox}" = "/bin/sh" }
    options = {
      "driver.allowlist" = "raw_exec,exec"
      # Nomad's tasks inherit the agent's variables, and Steppe's only if they are allowed.
      "env.allowlist" = "*"
      "fingerprint.denylist" = "consul,vault,env_aws,env_azure,env_digitalocean,env_gce"
    }
  }
  plugin "raw_exec" { config { enabled = true } }
  consul { auto_advertise = false server_auto_join = false client_auto_join = false }
`;
