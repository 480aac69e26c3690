import { deriveClientKey } from '@steppe/rpc/internal';
import { Secret } from '@steppe/values';
import { fileURLToPath } from 'node:url';

/** The encryption key for gossip and RPC. */
export const CLUSTER_KEY = Buffer.alloc(32, 5).toString('base64');
export const CLIENT_KEY = deriveClientKey(new Secret(CLUSTER_KEY)).reveal();

/** Lets the workers of a test register without an introduction, also with ACLs. A later block can change that. */
export const ANY_NODE = 'server { client_introduction { enforcement = "warn" } }';

interface AgentLocation {
  readonly name: string | undefined;
  readonly host: string;
  readonly dataDir: string;
}

/** The settings that keep an agent apart from others on this machine. Nomad and all releases understand them. */
export const locationConfig = ({ name, host, dataDir }: AgentLocation): string => `
  ${name === undefined ? '' : `name = "${name}"`}
  data_dir = "${dataDir}"
  bind_addr = "${host}"
  advertise { http = "${host}" rpc = "${host}" serf = "${host}" }`;

export interface ServerSettings {
  /** Default: `one`. */
  readonly region?: string;
  /** Hosts of the servers to join. */
  readonly seeds?: readonly string[];
  /** Whether startup requires a successful join; otherwise the agent keeps trying in the background. */
  readonly joinFirst?: boolean;
  /** Further content of the `server` block. Default: `bootstrap_expect = 1`. */
  readonly server?: string;
}

export function serverConfig(settings: ServerSettings): string {
  const { region = 'one', seeds = [], joinFirst = false, server = 'bootstrap_expect = 1' } = settings;
  return `
    region = "${region}"
    enable_debug = true
    ${ANY_NODE}
    server {
      enabled = true
      encrypt = "${CLUSTER_KEY}"
      server_join { ${joinFirst ? 'start_join' : 'retry_join'} = ${JSON.stringify(seeds)} retry_interval = "1s" }
      ${server}
    }`;
}

export interface WorkerSettings {
  /** Hosts of the servers of region `one`. */
  readonly servers: readonly string[];
}

export const workerConfig = ({ servers }: WorkerSettings): string => `
  region = "one"
  enable_debug = true
  client {
    key = "${CLIENT_KEY}"
    servers = ${JSON.stringify(servers.map((host) => `${host}:4647`))}
  }`;

/** The path of a certificate or key among the fixtures. */
export const tlsFixture = (name: string): string =>
  fileURLToPath(new URL(`../../../packages/agent/test-fixtures/tls/${name}.pem`, import.meta.url));
