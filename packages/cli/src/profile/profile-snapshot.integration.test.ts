import { expect, test } from '@jest/globals';
import { createTempDirectory, eventually } from '@steppe/testing';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { heapSnapshotText } from '../testing/heap-snapshot-text.js';
import { runInMemory, startScriptedAgent, type ScriptedReply } from '../testing/scripted-agent.js';

const SNAPSHOT = heapSnapshotText([{ edges: [['uploads', 1]] }, { name: 'Buffer', size: 2_048 }]);

async function takeSnapshot(reply: ScriptedReply, ...flags: string[]) {
  const directory = createTempDirectory();
  const file = join(directory, 'heap');
  const agent = await startScriptedAgent({ 'GET /v1/agent/pprof/heapsnapshot': () => reply });
  const interrupts: (() => void)[] = [];
  const onInterrupt = (callback: () => void) => (interrupts.push(callback), () => undefined);
  const result = agent.run('profile snapshot', [`-o=${file}`, ...flags], '', { onInterrupt });
  return { agent, directory, file, interrupts, result };
}

test('saves a private file, and shows the same retainers as the saved file does', async () => {
  const reply = { body: SNAPSHOT, headers: { 'X-Steppe-Pause-Ms': '6500' } };
  const { agent, file, result } = await takeSnapshot(reply, '-server-id=alder');
  const { code, out } = await result;
  expect([code, out]).toEqual([0, expect.stringMatching(/up to 7s\n[^]*KiB +1 +Buffer +\.uploads\n$/)]);
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual([SNAPSHOT, 0o600]);
  expect(agent.seen()).toEqual(['GET /v1/agent/pprof/heapsnapshot?server_id=alder']);
  expect(out).toContain(`\n\n${(await runInMemory(['profile', 'retainers', file])).out}`);
});

test.each([
  ['Ctrl-C', 'Interrupted'],
  ['a broken connection', 'Error taking snapshot'],
])('%s leaves no file', async (cause, message) => {
  const body = new PassThrough();
  body.write(SNAPSHOT.slice(0, 50));
  const { agent, directory, interrupts, result } = await takeSnapshot({ body });
  await eventually(() => expect(readdirSync(directory)).toEqual(['heap.tmp']));
  if (cause === 'Ctrl-C') for (const interrupt of interrupts) interrupt();
  else agent.server.closeAllConnections();
  expect(await result).toMatchObject({ code: 1, error: expect.stringContaining(message) });
  expect(readdirSync(directory)).toEqual([]);
});

test('an empty -node-id does not pause a server instead', async () => {
  const { agent, result } = await takeSnapshot({ body: SNAPSHOT }, '-node-id=');
  expect([(await result).code, agent.seen()]).toEqual([1, []]);
});
