import type { Locator } from 'playwright-core';

/** The text of a code editor, as far as it is rendered: a screenful and a little more. */
export async function textIn(editor: Locator): Promise<string> {
  await editor.waitFor();
  return (await editor.locator('.cm-line').allTextContents()).join('\n');
}
