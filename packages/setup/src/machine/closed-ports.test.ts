import { expect, test } from '@jest/globals';
import { CLOSED_PORTS_FILE } from '@steppe/domain/internal';
import { createTempDirectory, writeFiles } from '@steppe/testing';
import { readdirSync } from 'node:fs';
import type { Layout } from '../plan/layout.js';
import { checkFirewall, openPorts, requireClosedPorts } from './closed-ports.js';
import type { SetupHost } from './setup-host.js';

function createMachine({ closesPorts = true, hasNft = true, hasFile = true } = {}) {
  const dataDir = writeFiles(createTempDirectory(), hasFile ? { [CLOSED_PORTS_FILE]: '{}' } : {});
  const commands: string[] = [];
  const run = async (...command: readonly string[]) => {
    commands.push(command.slice(command.indexOf('nft') + 1).join(' '));
    return { isOk: hasNft, output: 'not found' };
  };
  return {
    agent: { layout: { role: 'server', dataDir } as Layout, settings: { closesPorts, httpPort: 5646 } },
    host: { uid: 0, run, print: () => undefined } as unknown as SetupHost,
    commands,
    files: () => readdirSync(dataDir),
  };
}

test.each([
  [true, false, 1],
  [true, true, 0],
  [false, false, 0],
])('with close_ports %s and a working nft %s, a machine has %d problems', async (closesPorts, hasNft, count) => {
  const { agent, host } = createMachine({ closesPorts, hasNft });
  expect(await checkFirewall(agent.settings, host)).toHaveLength(count);
});

test('a setup succeeds only if the agent has the table that it should have', async () => {
  const [closed, open] = [createMachine(), createMachine({ hasNft: false })];
  await requireClosedPorts(closed.agent, closed.host);
  expect(closed.commands).toEqual(['list table inet steppe-agent-5646']);
  await expect(requireClosedPorts(open.agent, open.host)).rejects.toThrow('has not closed its ports');
  await requireClosedPorts({ ...open.agent, settings: { closesPorts: false, httpPort: 5646 } }, open.host);
});

test.each([{ closesPorts: false }, { hasFile: false }])('the table of an agent with %j is deleted', async (scene) => {
  const { agent, host, commands, files } = createMachine(scene);
  expect(await openPorts(agent, host)).toEqual([]);
  expect([commands, files()]).toEqual([[expect.stringMatching(/delete table inet steppe-agent-5646$/)], []]);
});

test('a table that cannot be deleted is reported, and keeps its record', async () => {
  const { agent, host, files } = createMachine({ hasNft: false });
  expect(await openPorts(agent, host)).toEqual([expect.stringContaining('could not delete it')]);
  expect(files()).toEqual([CLOSED_PORTS_FILE]);
});

test('the firewall of an agent that never closed its ports is left alone', async () => {
  const { agent, host, commands } = createMachine({ closesPorts: false, hasFile: false });
  expect([await openPorts(agent, host), commands]).toEqual([[], []]);
});
