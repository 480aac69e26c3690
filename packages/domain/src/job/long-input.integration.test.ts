import { expect, test } from '@jest/globals';
import { inBoundedTime, inLinearTime } from '@steppe/testing';
import { nextLaunch } from './cron/next-launch.js';
import { PERIODIC_WIRE } from './launches.js';
import { checkJob } from './source-check/check-job.js';

test('reports many unknown arguments in linear time', () => {
  const { errors } = inLinearTime(30_000, (length) => {
    const lines = Array.from({ length }, (_, n) => `an_argument_that_nobody_knows_${n} = 1\n`);
    return checkJob(`job "a" {\n${lines.join('')}}`);
  });
  expect(errors[0]?.message).toContain('Unsupported argument');
});

test('finds the launch of many expressions that match only the hour that DST skips', () => {
  const spellings = Array.from({ length: 64 }, (_, bits) =>
    'sunday#2'.replace(/[a-z]/g, (letter, at: number) => ((bits >> at) & 1 ? letter.toUpperCase() : letter)),
  );
  const Specs = Array.from({ length: 1_000 }, (_, n) => `${n % 60} 2 * 3 ${spellings.join(',')}`);
  const nextIn = (TimeZone: string): number | undefined =>
    nextLaunch(PERIODIC_WIRE.decode({ Enabled: true, Specs, TimeZone }, 'Periodic'), Date.UTC(2026, 0));
  expect(inBoundedTime(() => nextIn('UTC'), 10_000)).toBe(Date.UTC(2026, 2, 8, 2));
  expect(inBoundedTime(() => nextIn('America/New_York'), 10_000)).toBe(Date.UTC(2026, 2, 8, 7));
});

test.each(['a.', ' ', '${', '{{', '9'])('checks texts without a limit that repeat "%s" in linear time', (unit) => {
  const taskWith = (text: string) => ({
    Name: 't',
    Driver: 'exec',
    Config: { command: text },
    Env: { A: text },
    Meta: { a: text },
    Templates: [{ EmbeddedTmpl: text, DestPath: 'local/a' }],
  });
  const { job } = inLinearTime(1_000_000, (size) =>
    checkJob({ ID: 'j', TaskGroups: [{ Name: 'g', Tasks: [taskWith(unit.repeat(size))] }] }),
  );
  expect(job?.id).toBe('j');
});
