import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import { CHROMIUM } from '../interop/describe-with-program.js';

const require = createRequire(import.meta.url);
const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
/** Well above what any step takes on a busy machine, and below the time of a test, so that the failed step is named. */
const STEP_MS = 120_000;
/** A blocking query answers 404 when its object is deleted, which can happen before the page has left it. */
const WATCHED_OBJECT_DELETED = /status of 404 .*[?&]index=\d/;

interface VisitOptions extends BrowserContextOptions {
  /** Messages in the browser's console that belong to the test, such as those about refused requests. */
  readonly expected?: RegExp;
  /** Barriers that the code of another project causes. */
  readonly knownBarriers?: RegExp;
  /** A host that the test visits besides the console, such as an identity provider. */
  readonly otherHost?: string;
}

export const PHONE: VisitOptions = { viewport: { width: 390, height: 844 }, colorScheme: 'dark' };

/** A browser that shows the console of agents. */
export class ConsoleBrowser {
  readonly #browser: Browser;

  private constructor(browser: Browser) {
    this.#browser = browser;
  }

  static async start(): Promise<ConsoleBrowser> {
    // Without this flag, Chromium emulates a GPU, which costs more than drawing directly.
    return new ConsoleBrowser(await chromium.launch({ executablePath: CHROMIUM ?? '', args: ['--disable-gpu'] }));
  }

  stop(): Promise<void> {
    return this.#browser.close();
  }

  /**
   * Opens an address and uses the page.
   * @throws if the page reported errors, sent a request to another host, or cannot be used by everybody
   */
  async visit(address: string, use: (page: Page) => Promise<void>, options: VisitOptions = {}): Promise<void> {
    const { expected, knownBarriers, otherHost, ...rest } = options;
    const context = await this.#browser.newContext(rest);
    const page = await context.newPage();
    context.setDefaultTimeout(STEP_MS);
    const faults = collectFaults(page, [new URL(address).host, otherHost], expected);
    try {
      await page.goto(address);
      await use(page);
      faults.push(...(await barriersIn(page)).filter((barrier) => knownBarriers?.test(barrier) !== true));
    } catch (error) {
      const shown = await page.getByRole('main').innerText({ timeout: 1_000 }).catch(String);
      throw new Error([String(error), 'The page reported:', ...faults, 'It showed:', shown].join('\n'), {
        cause: error,
      });
    } finally {
      await context.close();
    }
    if (faults.length > 0) throw new Error(`The page reported:\n${faults.join('\n')}`);
  }
}

/** Collects what a page does wrong from now on. @param hosts - the only ones that it may send requests to */
function collectFaults(page: Page, hosts: readonly (string | undefined)[], expected: RegExp | undefined): string[] {
  const faults: string[] = [];
  page.on('pageerror', (error) => void faults.push(String(error.stack ?? error)));
  page.on('console', (message) => {
    const text = `${message.text()} (${message.location().url})`;
    if (WATCHED_OBJECT_DELETED.test(text)) return;
    if (['error', 'warning'].includes(message.type()) && expected?.test(text) !== true) faults.push(text);
  });
  page.on('request', (request) => {
    const { host, protocol } = new URL(request.url());
    if (protocol !== 'data:' && !hosts.includes(host)) faults.push(`request to another host: ${request.url()}`);
  });
  return faults;
}

interface Violation {
  readonly id: string;
  readonly impact: string;
  readonly help: string;
  readonly nodes: readonly { readonly html: string }[];
}

/** Serious barriers for people who use a keyboard, a screen reader, strong contrast or a small window. */
async function barriersIn(page: Page): Promise<readonly string[]> {
  const [width = 0, visible = 0] = await page.evaluate<readonly number[]>(
    '[document.documentElement.scrollWidth, document.documentElement.clientWidth]',
  );
  await page.evaluate(AXE);
  const violations = await page.evaluate<readonly Violation[]>(
    'axe.run(document, { resultTypes: ["violations"] }).then(({ violations }) => violations)',
  );
  return [
    ...(width > visible ? [`the page is ${width} pixels wide, in a window of ${visible}`] : []),
    ...violations
      .filter(({ impact }) => impact === 'serious' || impact === 'critical')
      .map(({ id, help, nodes }) => `${id}: ${help}: ${nodes.map(({ html }) => html).join(' ')}`),
  ];
}
