import type { ApiClient, MessageSocket, PortForwardInput, PortForwardOutput } from '@steppe/api';
import { SystemClock } from '@steppe/runtime';
import { onAbort, raceDeadline } from '@steppe/runtime/internal';
import type { Socket } from 'node:net';
import { HEARTBEAT_MS } from '../alloc/remote-command.js';

export const PORT_PATH = '/v1/client/allocation/{id}/port/{label}';
/** Longer than a node takes to give up on a port. */
const OPEN_TIMEOUT_MS = 12_000;

export type Tunnel = MessageSocket<PortForwardInput, PortForwardOutput>;

/** Resolves when the port has accepted the connection. */
export function openTunnel(
  client: ApiClient,
  port: { readonly id: string; readonly namespace: string; readonly label: string },
  signal: AbortSignal,
): Promise<Tunnel> {
  return raceDeadline({ clock: new SystemClock(), timeoutMs: OPEN_TIMEOUT_MS, signals: [signal] }, async (limit) => {
    const tunnel = await client.socket(PORT_PATH, port);
    onAbort(limit, () => tunnel.close());
    for await (const { connected } of tunnel.messages()) if (connected === true) return tunnel;
    throw new Error('the agent closed the connection');
  });
}

/** Copies in both directions until both have ended, or the local socket is gone. Rejects if the remote side fails. */
export async function splice(local: Socket, tunnel: Tunnel): Promise<void> {
  let isWriting = false;
  // The agent may have closed long before a slow reader is done. A message would then reset the rest of the reply.
  const heartbeat = setInterval(() => {
    if (!isWriting) void tunnel.send({});
  }, HEARTBEAT_MS);
  local.once('error', () => tunnel.close());
  copyInput(local, tunnel).catch(() => tunnel.close());
  try {
    for await (const { data, close, error } of tunnel.messages()) {
      if (error !== undefined) throw new Error(error);
      isWriting = true;
      if (data !== undefined) await new Promise((resolve) => local.write(data, 'base64', resolve));
      isWriting = false;
      heartbeat.refresh();
      if (close === true) local.end();
    }
    if (!local.writableEnded || !local.readableEnded) throw new Error('the agent closed the connection');
  } catch (error) {
    if (local.errored === null) throw error;
  } finally {
    clearInterval(heartbeat);
    tunnel.close();
  }
}

async function copyInput(local: Socket, tunnel: Tunnel): Promise<void> {
  const chunks: AsyncIterable<Buffer> = local.iterator({ destroyOnReturn: false });
  for await (const chunk of chunks) {
    await tunnel.send({ data: chunk.toString('base64') });
  }
  await tunnel.send({ close: true });
}
