import { eventually } from '@steppe/testing';
import { ok } from 'node:assert/strict';
import { mkdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { counted, driven, type Activities } from './activity.js';
import type { ProbedRegion } from './probed-region.js';

/** Starts a region whose server searches for others in vain, and whose client rereads its CNI networks. */
export async function startDiscovery(region: ProbedRegion): Promise<Activities> {
  const path = (name: string): string => join(region.cluster.directory, name);
  const writeScript = (name: string, line: string): Promise<void> =>
    writeFile(path(name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  for (const name of ['cni-bin', 'cni-config']) await mkdir(path(name));
  await writeScript('discover', `printf . >> '${path('lookups')}'`);
  await writeScript('cni-bin/fake', `echo '{"cniVersion":"1.0.0","supportedVersions":["1.0.0"]}'`);
  await region.start(
    `client { cni_path = "${path('cni-bin')}" cni_config_dir = "${path('cni-config')}" }`,
    `server_join { retry_join = ["exec=${path('discover')}"] retry_interval = "200ms" }`,
  );
  const [, client] = region.agents;
  ok(client);
  return {
    'server lookups': counted(async () => (await stat(path('lookups'))).size),
    'CNI fingerprints': driven(async (serial) => {
      const network = { cniVersion: '1.0.0', name: `net-${serial}`, plugins: [{ type: 'fake' }] };
      await writeFile(path('cni-config/net.conflist'), JSON.stringify(network));
      process.kill(client.pid, 'SIGHUP');
      await eventually(async () => {
        const node = JSON.stringify(await region.server.json('GET', `/v1/node/${region.nodeId}`));
        ok(node.includes(`"cni/${network.name}"`), `the node does not offer ${network.name}`);
      });
    }),
  };
}
