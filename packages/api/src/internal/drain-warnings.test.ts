import { expect, test } from '@jest/globals';
import { readDrainWarnings } from './drain-warnings.js';

test('a drain names the ingress and each running app with a volume, once', async () => {
  const Job = {
    ID: 'shop',
    Type: 'service',
    Meta: { steppe_deploy: 'true' },
    TaskGroups: [{ Name: 'web', Volumes: { data: { Type: 'host' } } }],
  };
  const all = [
    { JobID: 'shop' },
    { JobID: 'shop' },
    { JobID: 'copy', Job: { ...Job, Type: 'batch' } },
    { JobID: 'ended', ClientStatus: 'complete' },
    { JobID: 'steppe-ingress', Job: { ...Job, TaskGroups: [{}] } },
    { JobID: 'steppe-ingress', Namespace: 'steppe-ingress' },
  ].map((each) => ({ Namespace: 'a', TaskGroup: 'web', DesiredStatus: 'run', ClientStatus: 'running', Job, ...each }));
  expect(await readDrainWarnings({ get: async () => all } as never, 'n')).toEqual([
    expect.stringContaining('the app "shop"'),
    expect.stringContaining('the ingress'),
  ]);
});
