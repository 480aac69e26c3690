// An extension that commits one fault for each request. A comment marks each line that a diagnosis must name.
import {
  ContainerModule,
  defineExtension,
  defineRoute,
  HttpRouteContribution,
  json,
  Startable,
} from '@steppe/extension';
import { execFileSync } from 'node:child_process';
import { connect, createServer, type AddressInfo } from 'node:net';

const MEBIBYTE = 2 ** 20;
const store = { sessions: [] as object[], uploads: [] as Buffer[], sockets: [] as object[] };
let hog: NodeJS.Timeout | undefined;

// biome-ignore format: a sample can name any line of the function
function hogCpu(): void { for (const end = Date.now() + 40; Date.now() < end; ) for (let i = 0; i < 1e5; i += 1); } // hogCpu

function callSlowProgram(): void {
  execFileSync('sleep', ['1.5']); // callSlowProgram
}

function loopForever(): void {
  while (store.sessions.length >= 0); // loopForever
}

// biome-ignore format: V8 knows only the first line of an allocating function
function leakObjects(): void { for (let id = 0; id < 300_000; id += 1) store.sessions.push({ id, roles: [id, id] }); } // leakObjects

function leakBuffers(): void {
  for (let count = 0; count < 150; count += 1) store.uploads.push(Buffer.alloc(MEBIBYTE, 1));
}

function leakTimers(): void {
  for (let count = 0; count < 3_000; count += 1) setInterval(function pollBackend() {}, 3_600_000); // leakTimers
}

function leakSockets(): void {
  const server = createServer().listen(0, '127.0.0.1', function openSockets() {
    const { port } = server.address() as AddressInfo;
    for (let count = 0; count < 200; count += 1) store.sockets.push(connect(port, '127.0.0.1')); // openSockets
  });
}

// biome-ignore format: a pending step is known by the first line of its function
async function flushQueue(): Promise<void> { if (process.env['FAULT'] === 'hanging-stop') await new Promise(() => {}); } // flushQueue

// biome-ignore format: a pending step is known by the first line of its function
async function openQueue(): Promise<void> { if (process.env['FAULT'] === 'hanging-start') await new Promise(() => {}); } // openQueue

const FAULTS: Readonly<Record<string, () => unknown>> = {
  'cpu-hog': () => (hog = setInterval(hogCpu, 10)),
  'end-cpu-hog': () => clearInterval(hog),
  'long-call': callSlowProgram,
  'endless-loop': loopForever,
  objects: leakObjects,
  buffers: leakBuffers,
  timers: leakTimers,
  sockets: leakSockets,
};

export default defineExtension({
  setup: () =>
    new ContainerModule(({ bind }) => {
      const routes = Object.entries(FAULTS).map(([name, commit]) =>
        defineRoute({
          path: `/v1/faults/${name}`,
          methods: ['GET'],
          summary: 'Commits a fault.',
          acl: { requires: ['AgentRead'], tokenErrors: 'plain' },
          handle: () => {
            // The reply is sent first, because a fault can stop the agent for good.
            setTimeout(commit, 50);
            return json({});
          },
        }),
      );
      bind(HttpRouteContribution).toConstantValue({ routes });
      bind(Startable).toConstantValue({ name: 'queue', phase: 'work', start: openQueue, stop: flushQueue });
    }),
});
