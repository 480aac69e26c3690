import { describe, expect, test } from '@jest/globals';
import { SteppeError } from '@steppe/values';
import { writeInBatches } from './write-in-batches.js';

const tooLarge = (size: number, limit: number): SteppeError =>
  new SteppeError({ code: 'STATE_TRANSACTION_TOO_LARGE', size, limit } as { code: string }, 'too large');

function writer(most: number) {
  const written: number[][] = [];
  const attempts: number[] = [];
  const write = async (part: readonly number[]): Promise<number> => {
    attempts.push(part.length);
    if (part.length > most) throw tooLarge(part.length, most);
    written.push([...part]);
    return written.length;
  };
  return { attempts, written, write };
}

describe('inBatches', () => {
  test('writes everything at once if the engine can', async () => {
    const { written, write } = writer(10);
    expect(await writeInBatches([1, 2, 3], write)).toBe(1);
    expect(written).toEqual([[1, 2, 3]]);
  });

  test('writes in ordered parts if the change is too large', async () => {
    const { written, write } = writer(2);
    expect(await writeInBatches([1, 2, 3, 4, 5], write)).toBe(written.length);
    expect(written.flat()).toEqual([1, 2, 3, 4, 5]);
  });

  test('limits the size of a transaction, even if the engine does not', async () => {
    const { attempts, write } = writer(1_000_000);
    await writeInBatches(
      Array.from({ length: 1_200 }, () => 0),
      write,
    );
    expect(attempts).toEqual([500, 500, 200]);
  });

  test('wastes little work on batches that are too large', async () => {
    const { attempts, write } = writer(127);
    await writeInBatches(
      Array.from({ length: 10_000 }, () => 0),
      write,
    );
    expect(attempts.reduce((sum, size) => sum + size)).toBeLessThan(12_000);
  });

  test('writes nothing for an empty list', async () => {
    const { written, write } = writer(0);
    expect(await writeInBatches([], write)).toBe(0);
    expect(written).toEqual([]);
  });

  test('fails if a single item is too large, and on any other error', async () => {
    await expect(writeInBatches([1, 2], writer(0).write)).rejects.toMatchObject({
      code: 'STATE_TRANSACTION_TOO_LARGE',
    });
    const broken = () => Promise.reject(new Error('no disk'));
    await expect(writeInBatches([1, 2], broken)).rejects.toThrow('no disk');
  });
});
