import { expect } from '@jest/globals';
import { createTempDirectory } from '@steppe/testing';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import type { Document } from '../docs/documents.js';

const script = join(createTempDirectory(), 'pasted.sh');
const block = (language: string, text: string): string => `\`\`\`${language}\n${text}\n\`\`\``;

/** Blocks that the manual may get one day, and what Copy must give for them. */
export const UNUSUAL_BLOCKS: ReadonlyMap<string, string | undefined> = new Map([
  [block('console', `$ echo 'a # b' "c \\" # d" e#f  # it's a comment\n# HELP output`), `echo 'a # b' "c \\" # d" e#f`],
  [block('console', "$ cat <<'END' # why\n# kept\n$ kept\nEND\noutput\n$ ls"), "cat <<'END'\n# kept\n$ kept\nEND\nls"],
  [block('console', "$ echo '<b>\n$& c' |\n  wc &&\n  cat <<< a\n2"), "echo '<b>\n$& c' |\n  wc &&\n  cat <<< a"],
  [block('console', '# id\nuid=0'), 'id'],
  [block('console', 'only output'), undefined],
  [block('sh', '# why\nls \\\n  > list'), 'ls \\\n  > list'],
]);

/** Opens a page, and clicks each Copy. @returns what the clipboard has for each block, or nothing if it has no button */
export async function copyAll(page: Page, address: string): Promise<readonly (string | undefined)[]> {
  await page.goto(address);
  await page.waitForFunction('document.querySelector("#app").__vue_app__ !== undefined');
  const copies: (string | undefined)[] = [];
  for (const each of await page.locator('.vp-doc div[class*="language-"]').all()) {
    const button = each.locator('button.copy');
    if ((await button.count()) === 0) {
      copies.push(undefined);
      continue;
    }
    // The clipboard answers in order, so this read follows the write of the click.
    await button.click();
    copies.push(await page.evaluate<string>('navigator.clipboard.readText()'));
  }
  return copies;
}

/** Expects the commands of a sample, the whole of a file, and nothing of output. */
export function expectPastable(
  path: string,
  { language, text }: Document['samples'][number],
  copy: string | undefined,
): void {
  if (language !== 'console' && language !== 'sh') {
    expect([path, copy]).toEqual([path, language === '' || language === 'text' ? undefined : text]);
    return;
  }
  const prompted = /^\$ /m.test(text) ? /(?<=^\$ )(?:.*<<'?(\w+)[^]*?^\1$|(?:.*\\\n)*.*)/gm : /(?<=^# ).*/gm;
  const commands = language === 'sh' ? text : (text.match(prompted)?.join('\n') ?? '');
  expect([path, parseWithBash(copy ?? '')]).toEqual([path, parseWithBash(commands)]);
  // An interactive zsh has no comments and refuses a `?` that matches no file. Both shells expand `!` even in double quotes.
  const unquoted = copy?.replaceAll(/'[^']*'|"(?:\\.|[^"\\!])*"|\$\?/g, '');
  expect([path, unquoted ?? '']).toEqual([path, expect.not.stringMatching(/(?:^|\s)#|\?|!\S/)]);
}

/** Runs nothing, like `bash -n`. @returns the commands without comments @throws on an error of syntax */
function parseWithBash(commands: string): string {
  writeFileSync(script, `${commands}\n`);
  return execFileSync('bash', ['--pretty-print', script], { encoding: 'utf8' }).replaceAll(/\n+/g, '\n').trim();
}
