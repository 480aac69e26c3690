import { createTempDirectory, removeDirectory, trustWorkloads, VaultServer } from '@steppe/testing';
import { startComparedAgent } from '../compared-agents.js';
import type { Product } from '../products.js';
import { runBatch } from '../task-jobs.js';

const WITH_SECRET = {
  Vault: { Env: true, ChangeMode: 'restart' },
  Templates: [{ EmbeddedTmpl: '{{ with secret "secret/app" }}{{ .Data.data.key }}{{ end }}', DestPath: 'secrets/key' }],
};
const PER_JOB = 10;

/** CPU time of an agent for each short task that logs in to Vault and renders a secret, in milliseconds, for each count. */
export async function vaultTaskCosts(product: Product, counts: readonly number[]): Promise<readonly number[]> {
  const directory = createTempDirectory();
  const vault = await VaultServer.start();
  const options = { directory, driver: 'raw_exec', driverConfig: 'enabled = true', vault: vault.address };
  const agent = await startComparedAgent(product, options).catch(async (error: unknown) => {
    await vault.stop();
    throw error;
  });
  try {
    const policy = 'path "secret/data/app" { capabilities = ["read"] }';
    await trustWorkloads(vault, `${agent.url}/.well-known/jwks.json`, { policy });
    await vault.request('PUT', 'secret/data/app', { data: { key: 'value' } });
    await runBatch(agent, 'warm-up', 1, PER_JOB, WITH_SECRET);
    const costs: number[] = [];
    for (const count of counts) {
      costs.push((await runBatch(agent, `batch${count}`, count / PER_JOB, PER_JOB, WITH_SECRET)).cpuMsPerTask);
    }
    return costs;
  } finally {
    await agent.stop();
    await vault.stop();
    removeDirectory(directory);
  }
}
