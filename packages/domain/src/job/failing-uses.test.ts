import { expect, test } from '@jest/globals';
import { jobSpec } from '@steppe/testing';
import { failingUses } from './failing-uses.js';
import { JOB_WIRE } from './job.js';

const NAMED = { Mode: 'bridge', Hostname: 'web' };
const SIDECAR = { Lifecycle: { Hook: 'prestart', Sidecar: true } };
const POSTSTOP = { Lifecycle: { Hook: 'poststop' } };

const warnings = (Tasks: readonly object[], network: object = {}): readonly string[] =>
  failingUses(JOB_WIRE.decode(jobSpec('web', { group: { Tasks, Networks: [network] } }), 'Job'));

test.each(['raw_exec', 'exec', 'java', 'node'])('warns of a hostname in a group with a task of %s', (Driver) => {
  expect(warnings([{ Driver: 'docker' }, { Name: 'main', Driver }], NAMED)).toEqual([
    `group "front" has a hostname, which the driver "${Driver}" of task "main" does not support; its allocations will fail`,
  ]);
});

test('containers can have a hostname, except in the network of the host', () => {
  expect(warnings([{ Driver: 'docker' }], NAMED)).toEqual([]);
  expect(warnings([{ Driver: 'docker' }], { Hostname: 'web' })).toEqual([expect.stringContaining('mode "host"')]);
});

test('warns of sidecars and poststop tasks only if the group has no other task', () => {
  expect(warnings([SIDECAR, POSTSTOP])).toEqual([expect.stringContaining('will complete immediately')]);
  for (const other of [{}, { Lifecycle: { Hook: 'prestart' } }, { Lifecycle: { Hook: 'poststart' } }]) {
    expect(warnings([SIDECAR, POSTSTOP, other])).toEqual([]);
  }
});

test('names an unsupported kind of artifact once, without its address', () => {
  const Artifacts = ['hg::https://u:p@h/a', 'hg::https://h/b', 'git::https://h/hg::'].map((GetterSource) => ({
    GetterSource,
  }));
  expect(warnings([{ Name: 'main', Artifacts }])).toEqual([
    'task "main" has an artifact from "hg::", which is not supported; it will fail',
  ]);
});
