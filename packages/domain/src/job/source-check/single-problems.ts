/** The end of the first line of a `problemText`. */
const LIST_START = /(?<!\d)\d+ errors? occurred:$/;
const ITEM = '\t* ';

/** Splits a problem with nested lists into one message for each item, which starts with the titles of its lists. */
export function singleProblems(problem: string): readonly string[] {
  const titles: string[] = [];
  const messages: string[] = [];
  let emptyLines = 0;
  for (const line of problem.split('\n')) {
    const isItem = line.startsWith(ITEM);
    const text = isItem ? line.slice(ITEM.length) : line;
    const start = LIST_START.exec(text.slice(-32));
    if (start !== null) titles.push(text.slice(0, -start[0].length));
    else if (line === '') {
      // A list is followed by two empty lines: its own, and the end of the item that contains it.
      emptyLines += 1;
      if (emptyLines % 2 === 0) titles.pop();
    } else if (isItem || messages.length === 0) messages.push(titles.join('') + text);
    else messages.push(`${messages.pop()}\n${text}`);
  }
  return messages;
}
