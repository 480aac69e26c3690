import { afterEach, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { sampleJob } from '../api/scheduling-agent.js';
import type { BuiltAgent } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { root } from '../workspace/workspace-dirs.js';

/** Its rule refuses every node, and gives as the reason where it runs. */
const EXTENSION = `
import { Logger, Metrics } from '@steppe/runtime/di';
import { PlacementRule, provide } from '@steppe/extension';
import { ContainerModule } from 'inversify';
import { isMainThread } from 'node:worker_threads';

export default ({ config, runsIn }) => {
  if (config.mode === 'broken' && runsIn === 'scheduler') throw new Error('not in a thread');
  const needs = { logger: Logger, ...(config.mode === 'greedy' && { metrics: Metrics }) };
  return new ContainerModule(({ bind }) => {
    provide(bind(PlacementRule), needs, ({ logger }) => ({
      name: 'where',
      isFeasible: () => {
        logger.info('asked the rule');
        return { reason: runsIn + (isMainThread ? ' on the main thread' : ' in another thread') };
      },
    }));
  });
};`;

let cluster: Cluster;
let agent: BuiltAgent;
afterEach(() => cluster.stop());

/** Starts an agent with both roles. @returns its URL */
async function start(mode: string): Promise<string> {
  cluster = new Cluster();
  const { directory } = cluster;
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(join(root, 'packages'), join(directory, 'node_modules/@steppe'));
  symlinkSync(join(root, 'node_modules/inversify'), join(directory, 'node_modules/inversify'));
  writeFileSync(join(directory, 'where.mjs'), EXTENSION);
  const config = `
     server { enabled = true bootstrap_expect = 1 }
    client {
      enabled = true
      network_interface = "lo"
      options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" }
    }
    plugin "raw_exec" { config { enabled = true } }
    extension "where" {
      module = "${join(directory, 'where.mjs')}"
      config { mode = "${mode}" }
    }`;
  agent = await cluster.add({ config }).start();
  return agent.url;
}

test.each([
  ['plain', 'scheduler in another thread', /nomad\.worker: asked the rule/],
  ['broken', 'agent on the main thread', /a thread failed to load the placement rules.*not in a thread/],
  ['greedy', 'agent on the main thread', /threads cannot load all placement rules.*Metrics/],
])('the rule of a %s extension runs as %s', async (mode, where, logged) => {
  const url = await start(mode);
  const read = async (path: string, init?: RequestInit): Promise<string> => (await fetch(url + path, init)).text();
  await eventually(async () => expect(await read('/v1/nodes')).toContain('"Status":"ready"'));
  await read('/v1/jobs', { method: 'PUT', body: JSON.stringify({ Job: sampleJob('web') }) });
  await eventually(async () => {
    expect(await read('/v1/job/web/evaluations')).toContain(`rule where: ${where}`);
    expect(agent.program.output).toMatch(logged);
  });
  expect(await read('/v1/job/web/allocations')).toBe('[]');
});
