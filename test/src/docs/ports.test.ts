import { expect, test } from '@jest/globals';
import { defaultAgentConfig } from '@steppe/config';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

const page = readFileSync(join(root, 'docs/reference/ports.md'), 'utf8');
const { ports, server, client, bindAddr } = defaultAgentConfig();

test('the page of ports has the default of every port', () => {
  const rows = [...page.matchAll(/^\| (\d+) \|[^|]+\| `(.+?)` \|/gm)];
  expect(Object.fromEntries(rows.map(([, port, key]) => [key, Number(port)]))).toEqual({
    ...Object.fromEntries(Object.entries(ports).map(([name, port]) => [`ports.${name}`, port])),
    'server.state.etcd.peer_port': server.state.etcd.peerPort,
    'client.min_dynamic_port': client.minDynamicPort,
    'client.max_dynamic_port': client.maxDynamicPort,
  });
});

test('the page of ports has the default bind address', () => {
  expect(page).toContain(`| \`bind_addr\` | \`${bindAddr}\` |`);
});
