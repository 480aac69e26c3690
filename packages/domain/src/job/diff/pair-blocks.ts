import { encodeJson } from '@steppe/values';
import type { Pairing } from './diff-forms.js';

/** A block in the API's JSON. */
export type Block = Readonly<Record<string, unknown>>;

/** A block before and after a change; `undefined` if it does not exist. */
export type BlockPair = readonly [before: Block | undefined, after: Block | undefined];

/** Matches the blocks of two lists. */
export function pairBlocks(
  before: readonly Block[],
  after: readonly Block[],
  pairing: Pairing | undefined,
): readonly BlockPair[] {
  if (pairing === undefined) return withoutEqual(before, after);
  const { by, canBeRenamed = false } = pairing;
  const nameOf = (block: Block, index: number): unknown => (by === undefined ? index : block[by]);
  // Reversed, so that the first block with a name is taken from the end.
  const indexes = new Map<unknown, number[]>();
  for (const [index, block] of [...before.entries()].toReversed()) {
    const name = nameOf(block, index);
    if (!indexes.has(name)) indexes.set(name, []);
    indexes.get(name)?.push(index);
  }
  const unpaired = new Map(before.entries());
  const pairs = after.map((block, index): BlockPair => {
    const found = indexes.get(nameOf(block, index))?.pop() ?? -1;
    unpaired.delete(found);
    return [before[found], block];
  });
  const left = [...unpaired.values()];
  const come = pairs.filter(([old]) => old === undefined);
  const [gone, renamed] = [left[0], come[0]];
  if (canBeRenamed && left.length === 1 && come.length === 1 && gone !== undefined && renamed !== undefined) {
    return pairs.map((pair) => (pair === renamed ? [gone, pair[1]] : pair));
  }
  return [...pairs, ...left.map((block): BlockPair => [block, undefined])];
}

/** Removes blocks that are in both lists. All others were added or deleted. */
function withoutEqual(before: readonly Block[], after: readonly Block[]): readonly BlockPair[] {
  const [old, fresh] = [before, after].map((blocks) => new Set(blocks.map((block) => encodeJson(block))));
  return [
    ...after.filter((block) => old?.has(encodeJson(block)) !== true).map((block): BlockPair => [undefined, block]),
    ...before.filter((block) => fresh?.has(encodeJson(block)) !== true).map((block): BlockPair => [block, undefined]),
  ];
}
