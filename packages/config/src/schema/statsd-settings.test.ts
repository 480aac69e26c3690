import { expect, test } from '@jest/globals';
import { defaultAgentConfig } from '../index.js';
import { statsdProblem, statsdTargets, statsdWarnings } from './statsd-settings.js';

const base = defaultAgentConfig();
const configWith = (telemetry: object) => ({ ...base, telemetry: { ...base.telemetry, ...telemetry } });

test.each([
  ['stats.example.com:9125', 'stats.example.com', 9125],
  ['udp://10.0.0.1:8125', '10.0.0.1', 8125],
  ['[::1]:1', '::1', 1],
  [':8126', '127.0.0.1', 8126],
  ['localhost', 'localhost', 8125],
])('reads the address %s', (datadogAddress, host, port) => {
  expect(statsdTargets(configWith({ datadogAddress }))).toEqual([
    { key: 'datadog_address', protocol: 'udp', host, port },
  ]);
});

test.each(['a:0', 'a:65536', 'a:b', 'http://a:1', 'tcp://a:1', '::1:8125', 'a b:1'])('refuses %s', (statsdAddress) => {
  expect(statsdProblem(configWith({ statsdAddress }))?.[0]).toBe('telemetry.statsd_address');
});

test('warns about settings that push nothing', () => {
  const socket = configWith({ datadogAddress: 'unix:///var/run/datadog/dsd.socket' });
  expect([statsdProblem(socket), statsdTargets(socket)]).toEqual([undefined, []]);
  expect(statsdWarnings(socket)).toEqual([expect.stringContaining('Unix socket')]);
  expect(statsdWarnings(configWith({ datadogTags: ['a'] }))).toEqual([expect.stringContaining('datadog_tags')]);
  expect(statsdWarnings(base)).toEqual([]);
});
