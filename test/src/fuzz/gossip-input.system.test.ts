import { expect, test } from '@jest/globals';
import { fuzzGossipInput } from './gossip-input.js';

test('with encryption, unauthenticated input changes nothing', async () => {
  const { inputs, amplification } = await fuzzGossipInput({ inputs: 20_000, seed: 1, encrypted: true });
  expect(inputs).toBe(20_000);
  // Rejected datagrams get no response at all.
  expect(amplification).toBe(0);
});

test('without encryption, modified input neither stops the agent nor amplifies traffic', async () => {
  const { amplification } = await fuzzGossipInput({ inputs: 20_000, seed: 2, encrypted: false });
  expect(amplification).toBeLessThan(4);
});

test('the memory check fails if each input leaks a little memory', async () => {
  const left: Uint8Array[] = [];
  const leaky = fuzzGossipInput({
    inputs: 40_000,
    seed: 3,
    encrypted: true,
    onInput: () => void left.push(new Uint8Array(1_024)),
  });
  await expect(leaky).rejects.toThrow(/^seed 3: 40000 inputs left \d+\.\d MiB behind$/);
  expect(left).toHaveLength(40_000);
});

test('the memory check passes without a leak', async () => {
  const { heapGrowthMb } = await fuzzGossipInput({ inputs: 40_000, seed: 3, encrypted: true });
  expect(heapGrowthMb).toBeLessThan(12);
});
