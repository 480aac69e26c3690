import { capitalized, shortened } from '../../data/message-text.js';
import type { CodeProblem, Position } from '../../parts/code-editor/code-problem.js';

const MAX_PROBLEMS = 20;
const MAX_SUMMARY = 120;
const MAX_DETAIL = 500;

/** `input.hcl:3,2-6: Summary; Detail`. The end of a range has a line of its own if that differs. */
const DIAGNOSTIC = /^(?:input\.hcl:(\d+),(\d+)-(?:(\d+),)?(\d+)|<nil>): (.*?)(?:; (.*))?$/s;
/** Begins a list of validation errors, which may be an item of another one. */
const LIST = /^(?:(.*) validation failed: |.*: )?(\d+) errors? occurred:$/;

const problemOf = (summary: string, detail: string, from?: Position, to?: Position): CodeProblem => ({
  summary: shortened(capitalized(summary), MAX_SUMMARY),
  detail: shortened(detail, MAX_DETAIL),
  ...(from === undefined ? {} : { from }),
  ...(to === undefined ? {} : { to }),
});

/** A block by its type and label. */
type Block = readonly [type: string, label: string];

/** Finds the first line of a block, in HCL or in the JSON of the API. @param path - the blocks around it, then itself */
function positionOf(lines: readonly string[], path: readonly Block[]): Position | undefined {
  let found: Position | undefined;
  for (const [type, label] of path) {
    const name = JSON.stringify(label);
    const after = found?.line ?? 0;
    const index = lines.findIndex((line, at) => {
      if (at < after || !line.includes(name)) return false;
      return line.replace(/\s+/g, ' ').includes(`${type} ${name}`) || /^\s*"Name":/.test(line);
    });
    // A dynamic block has no line of its own.
    if (index === -1) break;
    found = { line: index + 1, column: (lines[index] ?? '').search(/\S/) + 1 };
  }
  return found;
}

function parseProblem(text: string, lines: readonly string[]): CodeProblem {
  const [, line, column, endLine = line, endColumn, summary, rest = ''] = DIAGNOSTIC.exec(text) ?? [];
  if (summary === undefined) return problemOf('Invalid job file', text);
  const detail = rest.replace(/, and \d+ other diagnostic\(s\)$/, '');
  if (line !== undefined) {
    const from = { line: Number(line), column: Number(column) };
    return problemOf(summary, detail, from, { line: Number(endLine), column: Number(endColumn) });
  }
  const [, unset] = /^Unset variable "(.*)"$/.exec(summary) ?? [];
  if (unset === undefined) return problemOf(summary, detail);
  return problemOf(summary, 'Give it a value under Variables, or a default.', positionOf(lines, [['variable', unset]]));
}

/** The errors in a message of the parse route. */
export function parseProblems(message: string, source: string): readonly CodeProblem[] {
  const lines = source.split('\n');
  return message
    .replace(/^Failed to parse job: /, '')
    .split(/\n(?=input\.hcl:|<nil>: )/, MAX_PROBLEMS)
    .map((text) => parseProblem(text.trim(), lines));
}

function blockOf(subject = ''): readonly Block[] {
  const [, group, task] = /^Task (?:group (.*)|(.*))$/.exec(subject) ?? [];
  if (group !== undefined) return [['group', group]];
  return task === undefined ? [] : [['task', task]];
}

/** The errors of an invalid job, each at the group or task that it is about; none for any other message. */
export function validationProblems(message: string, source: string): readonly CodeProblem[] {
  const [first = '', ...items] = message.split('\n\t* ').map((item) => item.trim());
  if (!LIST.test(first)) return [];
  const lines = source.split('\n');
  const problems: CodeProblem[] = [];
  /** Lists that have begun. Only their counts tell where they end. */
  const open: { left: number; readonly path: readonly Block[] }[] = [];
  for (const item of [first, ...items]) {
    while (open.at(-1)?.left === 0) open.pop();
    const list = open.at(-1) ?? { left: 1, path: [] };
    list.left -= 1;
    const [, subject, count] = LIST.exec(item) ?? [];
    if (count !== undefined) open.push({ left: Number(count), path: [...list.path, ...blockOf(subject)] });
    else if (problems.length < MAX_PROBLEMS) problems.push(validationProblem(item, list.path, lines));
  }
  return problems;
}

function validationProblem(text: string, path: readonly Block[], lines: readonly string[]): CodeProblem {
  const [type, label] = path.at(-1) ?? ['job'];
  const subject = label === undefined ? type : `${type} "${label}"`;
  return problemOf(`Invalid ${subject}`, capitalized(text), positionOf(lines, path) ?? jobPosition(lines));
}

function jobPosition(lines: readonly string[]): Position | undefined {
  const index = lines.findIndex((line) => /^\s*job\s+"/.test(line));
  return index === -1 ? undefined : { line: index + 1, column: 1 };
}
