import { expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { startBuiltAgent } from '../kit/cluster.js';

/** One function call that takes minutes, because each match scans the rest of the text. */
const ENDLESS = '{{ regexReplaceAll "a*b|a" "" (sprig_repeat 300000 "a") }}';

test('an agent runs a job with a template while that of another job never ends', async () => {
  const { program, url } = await startBuiltAgent();
  const run = async (ID: string, EmbeddedTmpl: string, expected: string): Promise<void> => {
    const Config = { command: '/bin/sh', args: ['-c', 'test "$(cat local/a)" = abab'] };
    const Tasks = [{ Name: 't', Driver: 'raw_exec', Config, Templates: [{ EmbeddedTmpl, DestPath: 'local/a' }] }];
    const body = JSON.stringify({ Job: { ID, Type: 'batch', TaskGroups: [{ Name: 'g', Tasks }] } });
    await (await fetch(`${url}/v1/jobs`, { method: 'PUT', body })).text();
    await eventually(async () => {
      expect(await (await fetch(`${url}/v1/job/${ID}/allocations`)).text()).toContain(expected);
    });
  };
  try {
    await run('endless', ENDLESS, 'Task Setup');
    await run('ordinary', '{{ sprig_repeat 2 "ab" }}', '"ClientStatus":"complete"');
  } finally {
    program.kill('SIGINT');
    await program.exit;
  }
});
