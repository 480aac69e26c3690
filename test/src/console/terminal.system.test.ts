import { beforeAll, expect, test } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { Page } from 'playwright-core';
import { CHROMIUM, describeWith } from '../interop/describe-with-program.js';
import { setUpConsole, waitForAllocation } from './console-agent.js';
import { serviceJob } from './console-jobs.js';

/** Waits until the terminal shows a text. */
const shows = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator('.xterm-rows').filter({ hasText: text }).waitFor();
async function enter(page: Page, line: string): Promise<void> {
  await page.keyboard.insertText(line);
  await page.keyboard.press('Enter');
}
const focused = (page: Page, name: string): Promise<void> =>
  page.getByRole('button', { name }).and(page.locator(':focus')).waitFor();

/** Colour of a word in the terminal. */
const COLOUR = `getComputedStyle([...document.querySelectorAll('.xterm-rows span')]
  .find(({ textContent }) => textContent === 'coloured')).color`;

const PROMPT = /[#$] /;
const PID = /pid:(\d+)\./;
const isRunning = (pid: number): boolean => {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
};

describeWith(CHROMIUM, 'chromium is not installed')('a terminal in the console', () => {
  const { agent, visit } = setUpConsole({ jobs: [serviceJob('shop')] });
  let path: string;
  beforeAll(async () => {
    path = `allocations/${await waitForAllocation(agent, 'shop')}`;
  });

  test('runs a shell beside a task, follows the size of the window, and can be left with the keyboard', () =>
    visit(`${path}?tab=terminal`, async (page) => {
      await page.getByRole('button', { name: 'Open terminal' }).click();
      await shows(page, PROMPT);
      await enter(page, 'echo "$NOMAD_TASK_NAME is $((6 * 7))"; size=$(stty size)');
      await shows(page, 'program is 42');
      await page.setViewportSize({ width: 600, height: 700 });
      await enter(page, 'while [ "$(stty size)" = "$size" ]; do sleep 0.05; done; echo sma""ller');
      await shows(page, 'smaller');
      await page.keyboard.press('Control+Shift+Enter');
      await focused(page, 'Close terminal');
      await page.keyboard.press('Shift+Tab');
      await enter(page, String.raw`printf '\033[38;2;250;120;10mcoloured\033[0m\n'; exit 3`);
      await page.getByText('The command exited with code 3.').waitFor();
      await page.getByText('coloured', { exact: true }).waitFor();
      expect(await page.evaluate(COLOUR)).toBe('rgb(250, 120, 10)');
    }));

  test('starts a program from a link only when the user wants it, and says why it does not run', () => {
    const program = encodeURIComponent('sh -c "echo a  b; read line"');
    return visit(`${path}?terminal=nope&program=${program}`, async (page) => {
      await focused(page, 'Open terminal');
      expect(await page.locator('.xterm-rows').count()).toBe(0);
      await page.keyboard.press('Enter');
      await page.getByText('unknown task name "nope"').waitFor();
      const terminal = page.getByRole('region', { name: 'Terminal' });
      await terminal.getByLabel('Task').selectOption('program');
      await terminal.getByRole('button', { name: 'Open terminal' }).click();
      await shows(page, 'a b');
      await page.keyboard.press('Enter');
      await page.getByText('The command has exited.').waitFor();
      await terminal.getByRole('textbox', { name: 'Program' }).fill('sh "');
      await terminal.getByRole('button', { name: 'Open terminal' }).click();
      await page.getByText('The command has an unclosed "').waitFor();
    });
  });

  test('interrupts endless output, and ends the program with the page', async () => {
    let pid = 0;
    await visit(`${path}?tab=terminal`, async (page) => {
      await page.getByRole('button', { name: 'Open terminal' }).click();
      await shows(page, PROMPT);
      await enter(page, 'yes "number $((6 * 7))"');
      await shows(page, 'number 42');
      await page.keyboard.press('Control+c');
      await enter(page, 'clear; echo "pid:$$."');
      await shows(page, PID);
      const text = await page.locator('.xterm-rows').innerText();
      pid = Number(PID.exec(text)?.[1]);
      expect(isRunning(pid)).toBe(true);
    });
    await eventually(() => expect(isRunning(pid)).toBe(false));
  });
});
