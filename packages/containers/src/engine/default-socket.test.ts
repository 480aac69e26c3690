import { expect, test } from '@jest/globals';
import { dockerSocket, podmanSocket, type SocketContext } from './default-socket.js';

const SYSTEM = '/var/run/docker.sock';
const machine = (uid: number, sockets: Readonly<Record<string, 'allowed' | 'denied'>>): SocketContext => ({
  uid,
  environment: { XDG_RUNTIME_DIR: '/session' },
  access: (path) => sockets[path] ?? 'missing',
});

test.each([
  [1_000, { [SYSTEM]: 'allowed', '/run/user/1000/docker.sock': 'allowed' }, SYSTEM],
  [1_000, { [SYSTEM]: 'denied', '/run/user/1000/docker.sock': 'allowed' }, '/run/user/1000/docker.sock'],
  [1_000, { '/session/docker.sock': 'allowed' }, '/session/docker.sock'],
  [1_000, { '/session/docker.sock': 'denied' }, '/session/docker.sock'],
  [1_000, {}, SYSTEM],
  [0, { '/session/docker.sock': 'allowed' }, SYSTEM],
] as const)('user %d finds Docker among %j', (uid, sockets, path) => {
  expect(dockerSocket(machine(uid, sockets))).toBe(`unix://${path}`);
});

test('each user has a Podman of their own', () => {
  const sockets = { '/session/podman/podman.sock': 'allowed' } as const;
  expect(podmanSocket(machine(0, sockets))).toBe('unix:///run/podman/podman.sock');
  expect(podmanSocket(machine(1_000, sockets))).toBe('unix:///session/podman/podman.sock');
  expect(podmanSocket(machine(1_000, {}))).toBe('unix:///run/user/1000/podman/podman.sock');
});
