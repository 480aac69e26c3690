import { expect, test } from '@jest/globals';
import { ResourceSampler, type ResourceKind } from './resource-sampler.js';

const KIND: ResourceKind<{ isOpen: boolean }> = {
  state: 'timer',
  frames: 2,
  isOpen: ({ isOpen }) => isOpen,
  activeType: () => undefined,
};

function create(sampler: ResourceSampler, group: number, isOpen: boolean, kind = KIND): object {
  const resource = { isOpen };
  sampler.note(group, kind, resource, create);
  return resource;
}

test('few samples stand for a flood, which does not hide a rare resource of another group', () => {
  const sampler = new ResourceSampler();
  for (let i = 0; i < 100_000; i += 1) create(sampler, 1, true);
  const { samples } = sampler;
  expect(samples.length).toBeLessThan(1_500);
  expect(samples.reduce((sum, { weight }) => sum + weight, 0)).toBeGreaterThan(99_000);
  expect(new Set(samples.map(({ calls }) => calls)).size).toBe(1);
  const rare = create(sampler, 2, true);
  expect(sampler.samples.at(-1)?.resource.deref()).toBe(rare);
});

test('drops the samples of closed resources, but keeps one that may still open', () => {
  const sampler = new ResourceSampler();
  const late = create(sampler, 1, false, { ...KIND, opensLate: true });
  for (let i = 0; i < 100; i += 1) create(sampler, 1, false);
  expect(sampler.samples.length).toBeLessThan(5);
  expect(sampler.samples[0]?.resource.deref()).toBe(late);
});

test('keeps at most 10,000 samples', () => {
  const sampler = new ResourceSampler();
  for (let group = 0; group < 10_100; group += 1) create(sampler, group, true);
  expect(sampler.samples).toHaveLength(10_000);
});

test('keeps a stack only while a sample has it', () => {
  const sampler = new ResourceSampler();
  const stacks: unknown[] = [];
  for (const isOpen of [false, true, true]) {
    create(sampler, 1, isOpen);
    stacks.push(sampler.samples.at(-1)?.calls);
    for (let i = 0; i < 10; i += 1) create(sampler, 2, false);
  }
  expect([stacks[0] === stacks[1], stacks[1] === stacks[2]]).toEqual([false, true]);
});
