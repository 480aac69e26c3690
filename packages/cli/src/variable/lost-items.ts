import type { ApiClient, Task } from '@steppe/api';
import { isFromDeploy } from '../deploy/deployed-job.js';

interface Written {
  readonly path: string;
  readonly namespace: string | undefined;
  /** The items that it has now. */
  readonly keys: readonly string[];
}

/** A warning if a job's own variable lacks items that its `secret` blocks name; otherwise empty. Never rejects. */
export async function lostItemsWarning(client: ApiClient, { path, namespace, keys }: Written): Promise<string> {
  const [, id] = /^nomad\/jobs\/([^/]+)/.exec(path) ?? [];
  // The token may not be allowed to read the job.
  const job = id === undefined ? undefined : await client.get('/v1/job/{id}', { id, namespace }).catch(() => undefined);
  if (job === undefined || job.Stop) return '';
  const tasks = (job.TaskGroups ?? []).flatMap(({ Tasks }) => Tasks ?? []);
  const lost = [...new Set(tasks.flatMap((task) => namedKeys(task, path)))].filter((key) => !keys.includes(key));
  if (lost.length === 0) return '';
  const remedy = isFromDeploy(job)
    ? 'Store its values with `steppe deploy -env-file=FILE`.'
    : 'Put them back, or change the job.';
  return `Warning: the job "${id}" names items that ${path} does not have: ${lost.join(', ')}. Its running tasks keep their old values, and new ones lack these. ${remedy}\n`;
}

function namedKeys({ Secrets, Env, Config }: Task, path: string): readonly string[] {
  const blocks = new Set(
    Secrets?.filter(({ Provider, Path }) => Provider === 'nomad' && Path === path).map(({ Name }) => Name),
  );
  const references = JSON.stringify([Env, Config]).matchAll(/\$\{secret\.([\w-]+)\.([\w.-]+)\}/g);
  return Array.from(references).flatMap(([, block = '', key = '']) => (blocks.has(block) ? key : []));
}
