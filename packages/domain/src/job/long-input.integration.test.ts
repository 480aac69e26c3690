// Code that repeats its work would need many minutes for these inputs.
import { expect, test } from '@jest/globals';
import { nextLaunch } from './cron/next-launch.js';
import { PERIODIC_WIRE } from './launches.js';
import { checkJob } from './source-check/check-job.js';

test('reports many unknown arguments', () => {
  const lines = Array.from({ length: 100_000 }, (_, n) => `an_argument_that_nobody_knows_${n} = 1\n`);
  expect(checkJob(`job "a" {\n${lines.join('')}}`).errors[0]?.message).toContain('Unsupported argument');
});

test('finds no launch for expressions that match only the hour that DST skips', () => {
  const spellings = Array.from({ length: 64 }, (_, bits) =>
    'sunday#2'.replace(/[a-z]/g, (letter, at: number) => ((bits >> at) & 1 ? letter.toUpperCase() : letter)),
  );
  const Specs = Array.from({ length: 1_000 }, (_, n) => `${n % 60} 2 * 3 ${spellings.join(',')}`);
  const nextIn = (TimeZone: string): number | undefined =>
    nextLaunch(PERIODIC_WIRE.decode({ Enabled: true, Specs, TimeZone }, 'Periodic'), Date.UTC(2026, 0));
  expect(nextIn('UTC')).toBe(Date.UTC(2026, 2, 8, 2));
  expect(nextIn('America/New_York')).toBeUndefined();
});

test.each(['a.', ' ', '${', '{{', '9'])('checks texts without a limit that repeat "%s"', (unit) => {
  const text = unit.repeat(1_000_000);
  const task = {
    Name: 't',
    Driver: 'exec',
    Config: { command: text },
    Env: { A: text },
    Meta: { a: text },
    Templates: [{ EmbeddedTmpl: text, DestPath: 'local/a' }],
  };
  expect(checkJob({ ID: 'j', TaskGroups: [{ Name: 'g', Tasks: [task] }] }).job?.id).toBe('j');
});
