import { ContainerModule, defineExtension, SecretProvider } from '@steppe/extension';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

/** Serves `<directory>/<namespace>/<path>.json`, so that a job gets only the secrets of its own namespace. */
export default defineExtension({
  setup: ({ config }) =>
    new ContainerModule(({ bind }) => {
      bind(SecretProvider).toConstantValue({
        name: 'files',
        async read({ path }, { namespace, signal }) {
          if (!/^[\w-]+$/.test(path)) throw new Error('a path has only letters, digits, - and _');
          const file = join(String(config['directory']), namespace, `${path}.json`);
          const values = JSON.parse(await readFile(file, { encoding: 'utf8', signal })) as Record<string, string>;
          return { values, ttlMs: Number(config['ttl_ms'] ?? 60_000) };
        },
      });
    }),
});
