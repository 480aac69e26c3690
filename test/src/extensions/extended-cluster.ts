import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BuiltAgent, LaunchOptions } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import type { App } from '../kit/programs.js';
import { root } from '../workspace/workspace-dirs.js';

interface ExtendedClusterOptions {
  /** The body of each extension's `config` block, by the name of its example in docs/extending. */
  readonly examples: Readonly<Record<string, string>>;
  readonly withAcls?: boolean;
  /** The directory of a project that has installed the programs; default those of the checkout. */
  readonly installedIn?: string;
}

/** A cluster of the stock programs, named `server` and `worker`, which both load the same extensions. */
export function createExtendedCluster({ examples, withAcls = false, installedIn }: ExtendedClusterOptions): Cluster {
  const extensions = Object.entries(examples).map(
    ([name, config]) => `extension "${name}" {
      module = "./${name}.mjs"
      config {
        ${config}
      }
    }`,
  );
  const cluster = new Cluster({ hasAcl: withAcls, defaults: { config: extensions.join('\n') } });
  // No `node_modules` is near these copies, so they can only import what the programs provide.
  for (const name of Object.keys(examples)) {
    copyFileSync(join(root, 'docs/extending/dist', `${name}.js`), join(cluster.directory, `${name}.mjs`));
  }
  const installed = (program: string): LaunchOptions =>
    installedIn === undefined ? {} : { executable: join(installedIn, 'node_modules/.bin', program) };
  const server = cluster.add({
    name: 'server',
    config: 'server { enabled = true bootstrap_expect = 1 }',
    ...installed('steppe'),
  });
  const config = `
    client {
      enabled = true
      servers = ["${server.host}:4647"]
      network_interface = "lo"
      options { "driver.allowlist" = "raw_exec,node" "alloc_dir.mounts" = "false" }
    }
    plugin "raw_exec" { config { enabled = true } }`;
  cluster.add({ name: 'worker', app: 'worker', config, ...installed('steppe-worker') });
  return cluster;
}

/** Adds a server, or a worker without servers. `STEPPE_TEST_NODE` chooses its Node.js, because versions differ in their module hooks. */
export function addLoneAgent(cluster: Cluster, app: App): BuiltAgent {
  const config =
    app === 'server'
      ? 'server { enabled = true bootstrap_expect = 1 }'
      : 'client { options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" } }';
  return cluster.add({ app, config, runner: [process.env['STEPPE_TEST_NODE'] ?? process.execPath] });
}
