import { fork } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { BareServerOptions } from './bare-server.js';

/** Starts a process with a bare `node:http` server. */
export async function startBareServer(options: BareServerOptions) {
  const child = fork(fileURLToPath(new URL('./bare-server.js', import.meta.url)));
  child.send(options);
  const [port] = (await once(child, 'message')) as [number];
  return {
    url: `${options.tls ? 'https' : 'http'}://127.0.0.1:${port}`,
    pid: child.pid ?? 0,
    stop: () => child.kill(),
  };
}
