import { ContainerModule, defineExtension, JoinProvider } from '@steppe/extension';
import { readFile } from 'node:fs/promises';

/** `provider=inventory file=PATH role=NAME` finds the servers in a file with lines such as `10.0.0.11 server`. */
export default defineExtension({
  setup: () =>
    new ContainerModule(({ bind }) => {
      bind(JoinProvider).toConstantValue({
        name: 'inventory',
        keys: ['file', 'role'],
        async discover({ file, role = 'server' }, { signal }) {
          if (file === undefined) throw new Error('file is missing');
          const lines = (await readFile(file, { encoding: 'utf8', signal })).split('\n');
          return lines.flatMap((line) => {
            const [address = '', ...roles] = line.trim().split(/\s+/);
            return roles.includes(role) ? [address] : [];
          });
        },
      });
    }),
});
