// The job of web.hcl, in TypeScript.
import { defineJob } from '@steppe/domain';

export default defineJob({
  ID: 'web',
  Type: 'service',
  TaskGroups: [
    {
      Name: 'app',
      Count: Number(process.env['WEB_COUNT'] ?? 2),
      Networks: [{ DynamicPorts: [{ Label: 'http' }] }],
      RestartPolicy: { Attempts: 3, Interval: '1m', Delay: '2s', Mode: 'delay' },
      Tasks: [
        {
          Name: 'server',
          Driver: 'node',
          // `npm start` sets this variable to the directory of the examples.
          Config: { module: '${meta.examples}/web.mjs', run: 'function', args: ['Hello'] },
          KillTimeout: '10s',
          Resources: { CPU: 100, MemoryMB: 128 },
        },
      ],
    },
  ],
});
