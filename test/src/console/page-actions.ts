import type { Locator, Page } from 'playwright-core';

/** The title of a page. */
export const heading = (page: Page, name: string): Locator =>
  page.getByRole('heading', { level: 1, name, exact: true });

/** Presses a button of a page, or of a part of it. */
export const press = (part: Page | Locator, name: string): Promise<void> =>
  part.getByRole('button', { name, exact: true }).click();

/** Presses a button that first says what it will do, and confirms that. @returns what it said */
export async function confirm(part: Page | Locator, name: string): Promise<string> {
  await press(part, name);
  const dialog = part.getByRole('dialog', { name });
  const text = await dialog.getByRole('paragraph').innerText();
  await dialog.getByRole('button', { name }).click();
  return text;
}

/** Does something that makes the browser ask a question, and answers it. @returns the question */
export async function answer(page: Page, reply: 'yes' | 'no', act: () => Promise<unknown>): Promise<string> {
  const asked = page.waitForEvent('dialog').then(async (dialog) => {
    await (reply === 'yes' ? dialog.accept() : dialog.dismiss());
    return dialog.message();
  });
  return (await Promise.all([asked, act()]))[0];
}

/** Makes the pages of a list one row long, so that a test needs few objects. */
export async function shrinkPages(page: Page, list: RegExp): Promise<void> {
  await page.route(list, (route) =>
    route.continue({ url: route.request().url().replace('per_page=50', 'per_page=1') }),
  );
}
