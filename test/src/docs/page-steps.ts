import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';

/** A command of a `console` block, with the lines that the page shows as its output. */
export interface Command {
  readonly line: string;
  readonly output: readonly string[];
}

/** A code block, and where the paragraph before it ("On **each server**…") says to use it. */
export interface Step {
  readonly heading: string;
  readonly machines: string | undefined;
  readonly commands: readonly Command[];
}

/** The code blocks of a page, in order. A file to save becomes a command that writes it. */
export function readSteps(page: string): readonly Step[] {
  const text = readFileSync(join(root, page), 'utf8');
  const blocks = text.matchAll(/^#{2,} (.+)$|^((?:.+\n)+)\n```(\w+)\n([^]*?)^```$/gm);
  const steps: Step[] = [];
  let heading = '';
  for (const [, title, paragraph = '', language, body = ''] of blocks) {
    heading = title ?? heading;
    if (title !== undefined) continue;
    const machines = /^On (?:the )?\*\*(.+?)\*\*/.exec(paragraph)?.[1];
    steps.push({ heading, machines, commands: language === 'console' ? commandsOf(body) : [saving(paragraph, body)] });
  }
  return steps;
}

const commandsOf = (block: string): readonly Command[] =>
  block
    .split(/^\$ /m)
    .slice(1)
    .map((command) => {
      const [line = '', ...output] = command.trimEnd().split(/(?<!\\)\n/);
      return { line, output };
    });

function saving(paragraph: string, contents: string): Command {
  const path = /[Ss]ave \w+ as `(.+?)`/.exec(paragraph)?.[1];
  if (path === undefined) throw new Error(`no file name in: ${paragraph}`);
  return { line: `cat > ${path} <<'END_OF_FILE'\n${contents}END_OF_FILE`, output: [] };
}

/** The lines of an output without what varies between runs: IDs, column widths, and which server leads. */
export const stableLines = (lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => line !== '…')
    .map((line) =>
      line
        .replace(/\b[0-9a-f]{8}(?:-[0-9a-f-]{27})?\b/g, 'ID')
        .replace(/\b(?:leader|follower)\b/, 'STATE')
        .replace(/^"[\d.]+:4647"$/, 'LEADER')
        .replace(/\s+/g, ' ')
        .trim(),
    );
