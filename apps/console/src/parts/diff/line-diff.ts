import { diffArrays } from 'diff';

export interface DiffLine {
  readonly type: 'kept' | 'added' | 'deleted';
  readonly text: string;
  /** Line numbers, from 1. */
  readonly before?: number;
  readonly after?: number;
  /** The characters in which it differs from its counterpart. */
  readonly changed?: readonly [from: number, to: number];
}

/** Consecutive lines. Folded ones are unchanged, and far from a change. */
export interface Hunk {
  readonly isFolded: boolean;
  readonly lines: readonly DiffLine[];
}

interface Run {
  readonly type: DiffLine['type'];
  readonly texts: readonly string[];
}

const CONTEXT = 3;
/** The cost grows with the lines times the edits. Beyond this product, the texts are shown as replaced. */
const MAX_COST = 4_000_000;
const MAX_EDITS = 1_000;

/** Compares two texts line by line. */
export function lineDiff(before: string, after: string): readonly Hunk[] {
  // A final line break is a line of its own only if it is what differs.
  const isEnded = [before, after].every((text) => text === '' || text.endsWith('\n'));
  const linesOf = (text: string): string[] => (text === '' ? [] : text.split('\n').slice(0, isEnded ? -1 : undefined));
  const runs = runsOf(linesOf(before), linesOf(after));
  const numbers = { before: 0, after: 0 };
  return runs.flatMap(({ type, texts }, at) => {
    const other = runs[type === 'deleted' ? at + 1 : at - 1];
    const isPaired = type !== 'kept' && other?.type !== 'kept' && other?.texts.length === texts.length;
    const lines = texts.map((text, index): DiffLine => {
      const [from, fromEnd] = isPaired ? commonEnds(text, other.texts[index] ?? '') : [0, 0];
      return {
        type,
        text,
        ...(type !== 'added' && { before: (numbers.before += 1) }),
        ...(type !== 'deleted' && { after: (numbers.after += 1) }),
        ...(from + fromEnd > 0 && { changed: [from, text.length - fromEnd] }),
      };
    });
    if (type !== 'kept') return [{ isFolded: false, lines }];
    return folded(lines, at === 0 ? 0 : CONTEXT, at === runs.length - 1 ? 0 : CONTEXT);
  });
}

function runsOf(before: readonly string[], after: readonly string[]): readonly Run[] {
  const [head, tail] = commonEnds(before, after);
  const [old, now] = [before.slice(head, before.length - tail), after.slice(head, after.length - tail)];
  const maxEditLength = Math.min(MAX_EDITS, Math.ceil(MAX_COST / (old.length + now.length + 1)));
  const middle: readonly Run[] = diffArrays(old, now, { maxEditLength })?.map(({ added, removed, value }) => ({
    type: added ? 'added' : removed ? 'deleted' : 'kept',
    texts: value,
  })) ?? [
    { type: 'deleted', texts: old },
    { type: 'added', texts: now },
  ];
  const kept = (from: number, to?: number): Run => ({ type: 'kept', texts: before.slice(from, to) });
  return [kept(0, head), ...middle, kept(before.length - tail)].filter(({ texts }) => texts.length > 0);
}

/** How many elements two sequences share at their start, and then at their end. */
function commonEnds(a: ArrayLike<string>, b: ArrayLike<string>): readonly [head: number, tail: number] {
  const most = Math.min(a.length, b.length);
  let [head, tail] = [0, 0];
  while (head < most && a[head] === b[head]) head += 1;
  while (head + tail < most && a[a.length - 1 - tail] === b[b.length - 1 - tail]) tail += 1;
  return [head, tail];
}

function folded(lines: readonly DiffLine[], head: number, tail: number): readonly Hunk[] {
  const end = lines.length - tail;
  // The button takes the room of a line itself.
  if (end - head < 2) return [{ isFolded: false, lines }];
  return [
    { isFolded: false, lines: lines.slice(0, head) },
    { isFolded: true, lines: lines.slice(head, end) },
    { isFolded: false, lines: lines.slice(end) },
  ].filter((hunk) => hunk.lines.length > 0);
}
