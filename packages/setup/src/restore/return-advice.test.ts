import { expect, test } from '@jest/globals';
import { clientSteps } from './return-advice.js';

test('a lost client is removed by its name, unless that is ambiguous or unsafe in a shell', () => {
  const clients = ['birch', 'twin', 'twin', '-force', 'a;b', 'server'].map((Name, at) => ({
    ID: `id${at}`,
    Name,
  }));
  expect(clientSteps(clients, true, { serverName: 'server' }).match(/steppe .*/g)).toEqual([
    'steppe machine remove birch',
    ...[1, 2, 3, 4, 5].map((at) => `steppe machine remove id${at}`),
  ]);
});
