// `node start-extensions.js FILE...`: starts one agent with the compiled examples of docs/extending, and prints its routes as JSON.
import { startTestAgent, type TestAgentOptions } from '@steppe/server';
import { generateKeyPairSync } from 'node:crypto';
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';

/** Nothing listens here. */
const URL = 'http://127.0.0.1:1';
/** The settings of extensions, and the arguments of the functions that return modules. */
const INPUTS: Readonly<Record<string, unknown>> = {
  'add-a-health-check': 2 ** 32,
  'add-a-log-sink': URL,
  'add-a-metric-sink': URL,
  'company-tokens': { key: generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' }).x },
  'deployment-webhook': { url: URL },
  'derived-keys': { seed: 'a'.repeat(32) },
  'hold-batch-work': { from: 0, to: 24 },
  'limit-a-task-driver': ['/bin/echo'],
  'log-shipper': { url: URL },
  'owners-page': { runbooks: URL },
  'place-by-price': { highest_price: 1 },
  'registry-policy': { registries: ['registry.example.com'] },
  'replace-the-logger': (): void => undefined,
  'wrap-a-service': new Map(),
};

const modules: unknown[] = [];
const extensions: unknown[] = [];
for (const file of process.argv.slice(2)) {
  const name = basename(file, '.js');
  const input = INPUTS[name];
  for (const [key, value] of Object.entries((await import(pathToFileURL(file).href)) as Record<string, unknown>)) {
    if (key === 'default') extensions.push({ name, extension: value, config: input ?? {} });
    else if (key.endsWith('Module')) modules.push(typeof value === 'function' ? value(input) : value);
  }
}
const started = await startTestAgent({ modules, extensions } as TestAgentOptions);
await started.stop();
process.stdout.write(JSON.stringify(started.agent.routes.map(({ path }) => path)), () => process.exit());
