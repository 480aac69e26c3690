// Runs inside of tasks.
import { chmodSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join, relative } from 'node:path';
import { captureProfile } from './capture.js';
import { PROFILER_SOCKET, type ProfilerRequest } from './protocol.js';
import { watchRuntime } from './runtime-meter.js';

/**
 * Answers the agent on a Unix socket. No handle keeps the program alive, and no failure reaches it.
 * @param root - the task's directory
 */
export function serveProfiler(root: string, extendHeartbeat: () => void): void {
  const readUsage = watchRuntime();
  const answer = async (socket: Socket, text: string): Promise<void> => {
    const request = JSON.parse(text) as ProfilerRequest;
    if (request.kind === 'usage') socket.write(JSON.stringify(readUsage()));
    else await captureProfile(request, { socket, root, extendHeartbeat });
    socket.end();
  };
  const server = createServer((socket) => {
    socket.unref().on('error', () => undefined);
    // A request is one small write, which a Unix socket does not split.
    socket.once('data', (request) => void answer(socket, request.toString()).catch(() => socket.destroy()));
  });
  server.unref().on('error', () => undefined);
  try {
    // The path of a socket is limited to about 100 bytes.
    const path = relative('.', join(root, 'secrets', PROFILER_SOCKET));
    rmSync(path, { force: true });
    server.listen({ path, exclusive: true });
    chmodSync(path, 0o600);
  } catch {
    // The task runs without profiles, for example under the permission model of Node.js.
  }
}
