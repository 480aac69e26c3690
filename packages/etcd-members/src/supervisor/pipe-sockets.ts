import type { Socket } from 'node:net';

/** Pipes two sockets into each other until one of them closes. */
export function pipeSockets(one: Socket, other: Socket): void {
  for (const [from, to] of [
    [one, other],
    [other, one],
  ] as const) {
    from.on('error', () => undefined);
    from.once('close', () => to.destroy());
    from.pipe(to);
  }
}
