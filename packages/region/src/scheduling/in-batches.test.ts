import { describe, expect, test } from '@jest/globals';
import { SteppeError } from '@steppe/domain';
import { inBatches } from './in-batches.js';

const tooLarge = (): SteppeError => new SteppeError({ code: 'STATE_TRANSACTION_TOO_LARGE' }, 'too large');

function writer(most: number) {
  const written: number[][] = [];
  const write = async (part: readonly number[]): Promise<number> => {
    if (part.length > most) throw tooLarge();
    written.push([...part]);
    return written.length;
  };
  return { written, write };
}

describe('inBatches', () => {
  test('writes everything at once if the engine can', async () => {
    const { written, write } = writer(10);
    expect(await inBatches([1, 2, 3], write)).toBe(1);
    expect(written).toEqual([[1, 2, 3]]);
  });

  test('writes in ordered parts if the change is too large', async () => {
    const { written, write } = writer(2);
    expect(await inBatches([1, 2, 3, 4, 5], write)).toBe(3);
    expect(written).toEqual([[1, 2], [3], [4, 5]]);
  });

  test('writes nothing for an empty list', async () => {
    const { written, write } = writer(0);
    expect(await inBatches([], write)).toBe(0);
    expect(written).toEqual([]);
  });

  test('fails if a single item is too large, and on any other error', async () => {
    await expect(inBatches([1, 2], writer(0).write)).rejects.toMatchObject({ code: 'STATE_TRANSACTION_TOO_LARGE' });
    const broken = () => Promise.reject(new Error('no disk'));
    await expect(inBatches([1, 2], broken)).rejects.toThrow('no disk');
  });
});
