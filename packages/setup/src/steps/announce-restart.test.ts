import { expect, test } from '@jest/globals';
import type { NodeAccess, RestartLink } from '@steppe/domain/internal';
import { createTempDirectory, SimClock, writeFiles } from '@steppe/testing';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { SetupHost } from '../machine/setup-host.js';
import { layoutOf } from '../plan/layout.js';
import { DEFAULT_SETTINGS } from '../plan/settings.js';
import { announceRestart, reportLosses } from './announce-restart.js';

const GRANT = { waitMs: 300_000, index: 7 };

/** @returns what a command prints about a restart that takes so long */
async function restart(link: Partial<RestartLink>, seconds: number): Promise<readonly string[]> {
  const [lines, clock] = [[] as string[], new SimClock()];
  const host = {
    environment: {},
    clock,
    print: (line: string) => lines.push(line),
    warn: (line: string) => lines.push(`WARNING: ${line}`),
    restartLink: { announce: async () => GRANT, findLosses: async () => [], ...link },
  } as unknown as SetupHost;
  const layout = layoutOf('client', createTempDirectory(), host);
  const remembered = JSON.stringify({ servers: ['10.0.0.1:4647', '10.0.0.2:5647'] });
  writeFiles(`${layout.dataDir}/client`, { 'client-id': 'n1', 'secret-id': 'secret', 'servers.json': remembered });
  for (const file of [layout.ca, layout.key, layout.certificate]) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, 'PEM');
  }
  const client = { layout, settings: { ...DEFAULT_SETTINGS, servers: ['10.0.0.1'] }, certificate: '' };
  const planned = await announceRestart(client, host);
  await clock.advance(seconds * 1_000);
  if (planned !== undefined) await reportLosses(client, planned, host);
  return lines;
}

test('tells the configured and the remembered servers, as the node', async () => {
  const asked: NodeAccess[] = [];
  const announce = async (node: NodeAccess) => (asked.push(node), GRANT);
  expect(await restart({ announce }, 100)).toEqual([expect.stringContaining('wait up to 300 seconds')]);
  expect(asked).toMatchObject([{ nodeId: 'n1', secretId: 'secret', servers: ['10.0.0.1:4647', '10.0.0.2:5647'] }]);
});

test('names the jobs that have lost tasks', async () => {
  const losses = [
    { namespace: 'default', jobId: 'web' },
    { namespace: 'shop', jobId: 'db' },
  ];
  const lines = await restart({ findLosses: async (_, since) => (since === GRANT.index ? losses : []) }, 310);
  expect(lines.at(-1)).toMatch(/^WARNING: .* 310 seconds, .*: db \(namespace shop\), web\.$/);
});

test('goes on if no server answers', async () => {
  const announce = () => Promise.reject(new Error('refused'));
  expect(await restart({ announce }, 3)).toEqual(['WARNING: The servers could not be told of the restart: refused']);
  expect((await restart({ announce }, 40)).at(-1)).toContain('may have replaced tasks');
});
