import { expect, test } from '@jest/globals';
import { SimClock } from '../simulation/sim-clock.js';
import { captureProgram, type CaptureOptions } from './capture-program.js';

const run = (script: string, options: Partial<CaptureOptions> = {}) =>
  captureProgram('/bin/sh', ['-c', script], { env: { PATH: '/usr/bin:/bin' }, timeoutMs: Infinity, ...options });

test('gives the program its input and only the chosen variables, and reports its outputs and status', async () => {
  const { stdout, ...rest } = await run('cat; echo "[$HOME]"; echo oops >&2; exit 3', { input: 'in ' });
  expect([stdout.toString(), rest]).toEqual([
    'in []\n',
    { stderr: 'oops', code: 3, signal: null, failure: 'the program exited with status 3' },
  ]);
});

test('rejects with a code if the program is missing or late, even if a child keeps its output open', async () => {
  await expect(captureProgram('/no/such', [], { env: {}, timeoutMs: Infinity })).rejects.toMatchObject({
    code: 'ENOENT',
  });
  const clock = new SimClock();
  const late = run('exec 3<&0; cat <&3 &', { clock, timeoutMs: 1_000, input: '', keepsInputOpen: true });
  await Promise.all([expect(late).rejects.toMatchObject({ code: 'ETIMEDOUT' }), clock.advance(1_000)]);
});

test('fails on endless output, and keeps only the start of long error output', async () => {
  await expect(run('yes')).rejects.toThrow('printed more than 1 MiB');
  const { stderr } = await run('yes | head -c 5000000 >&2');
  expect(stderr.length).toBeLessThan(2_000_000);
});

test('ends the children of a program that has its own group', async () => {
  expect(await run('sleep 1000 &', { hasOwnGroup: true })).toMatchObject({ code: 0 });
});
