import { editDistance } from './edit-distance.js';

/** The known word closest to a mistyped one; `undefined` if none is close enough. */
export function similarWord(wrong: string, words: Iterable<string>): string | undefined {
  if (wrong.length > LONGEST) return undefined;
  const lower = wrong.toLowerCase();
  const [best] = Array.from(words, (word) => ({ word, edits: editsOf(lower, word.toLowerCase()) })).toSorted(
    (a, b) => a.edits - b.edits,
  );
  return best !== undefined && best.edits <= Math.min(3, best.word.length / 2) ? best.word : undefined;
}

/** Longer words are not typos: all command and flag names are shorter. */
const LONGEST = 60;

/** Edit distance, in which an anagram counts as one edit. */
const editsOf = (wrong: string, word: string): number =>
  wrong !== word && inOrder(wrong) === inOrder(word) ? 1 : editDistance(wrong, word);

const inOrder = (word: string): string => Array.from(word).toSorted().join('');
