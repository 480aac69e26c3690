// `node stopping-program.js APPS DIRECTORY`: embeds a server and workers from the bundled apps, and stops them at awkward moments.
// It never calls `process.exit` unless something is left open, which it then prints.
import type { AllocationHook } from '@steppe/client';
import { AllocationHook as AllocationHookToken } from '@steppe/client/di';
import type * as Server from '@steppe/server';
import type * as Worker from '@steppe/worker';
import { ContainerModule } from 'inversify';
import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';

const [apps = '', directory = ''] = process.argv.slice(2);
const { createServerAgent, devAgentConfig, startTestAgent } = (await import(
  join(apps, 'server/dist/bundle/index.mjs')
)) as typeof Server;
const { createWorkerAgent } = (await import(join(apps, 'worker/dist/bundle/index.mjs'))) as typeof Worker;

const settings = { logLevel: 'off', ports: { http: 0, rpc: 0, serf: 0 } };
const moments = new EventEmitter();
let openListeners = 0;

/** Like the hook of `api.sock`, it can only close its listener once that is open, which is after the stop has begun. */
const listenerHook = (isLate: boolean): AllocationHook => ({
  name: 'listener',
  attach: () => {
    moments.emit('attach');
    return {
      forTask: () => {
        let close: (() => void) | undefined;
        return {
          setUp: async () => void moments.emit('setUp'),
          prepare: async ({ signal }) => {
            moments.emit('prepare');
            const server = createServer().listen(0, '127.0.0.1');
            openListeners += 1;
            await once(server, 'listening');
            if (isLate && !signal.aborted) await once(signal, 'abort');
            close = () => {
              server.close();
              openListeners -= 1;
              close = undefined;
            };
            return undefined;
          },
          started: async () => void moments.emit('started'),
          release: () => close?.(),
        };
      },
    };
  },
});

const task = {
  Name: 't',
  Driver: 'raw_exec',
  Config: { command: '/bin/sleep', args: ['600'] },
  Resources: { CPU: 10, MemoryMB: 10 },
};
const Templates = [{ EmbeddedTmpl: '{{ env "NOMAD_TASK_NAME" }}', DestPath: 'local/name' }];

const server = await startTestAgent({ settings: { client: { enabled: false } } });
const { body: leader } = await server.request<string>('/v1/status/leader');
for (const moment of ['attach', 'setUp', 'prepare', 'started']) {
  const client = { servers: [leader] };
  const config = devAgentConfig(settings, { datacenter: moment, server: { enabled: false }, client });
  const hook = listenerHook(moment === 'prepare');
  const modules = [new ContainerModule(({ bind }) => void bind(AllocationHookToken).toConstantValue(hook))];
  const worker = createWorkerAgent({ config, modules });
  const reached = once(moments, moment);
  await worker.start();
  const Job = {
    ID: moment,
    Datacenters: [moment],
    TaskGroups: [{ Name: 'g', Count: 3, Tasks: [{ ...task, Templates }] }],
  };
  const { status, body } = await server.request('/v1/jobs', { body: { Job } });
  if (status !== 200) throw new Error(String(body));
  await reached;
  await worker.stop();
  if (openListeners > 0) console.log(`${moment}: a hook was not released`);
}
await server.stop();

// With a data directory, a server has threads and a database.
const stored = (name: string) => ({ ...devAgentConfig(settings, { dataDir: join(directory, name) }), devMode: false });
for (const turns of [0, 1, 3, 10, 30, 100, Infinity]) {
  const agent = createServerAgent({ config: stored(String(turns)) });
  const starting = agent.start().catch(() => undefined);
  if (turns === Infinity) await starting;
  else for (let turn = 0; turn < turns; turn += 1) await setImmediate();
  await agent.stop();
  await starting;
}

console.log('stopped');
setTimeout(() => {
  console.log(`still open: ${process.getActiveResourcesInfo().join(' ')}`);
  process.exit(1);
}, 20_000).unref();
