import { eventually } from '@steppe/testing';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setInterval } from 'node:timers/promises';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { chromium } from 'playwright-core';
import type { BuiltAgent } from '../e2e/built-agent.js';
import { startBuiltAgent } from '../e2e/built-agent.js';
import { CHROMIUM } from '../interop/describe-with-program.js';
import { JOBS } from './console-jobs.js';

const require = createRequire(import.meta.url);
const AXE = readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8');
/** Well above what any step takes on a busy machine, and below the time of a test, so that the failed step is named. */
const STEP_MS = 120_000;
/** Between requests that keep an agent from being idle. */
const PAUSE_MS = 10;
/** A blocking query answers 404 when its object is deleted, which can happen before the page has left it. */
const WATCHED_OBJECT_DELETED = /status of 404 .*[?&]index=\d/;

export interface ConsoleOptions {
  /** Flags of the agent. */
  readonly flags?: readonly string[];
  /** Job files that run when the cluster has started. */
  readonly jobs?: readonly string[];
}

export interface VisitOptions extends BrowserContextOptions {
  /** Messages in the browser's console that belong to the test, such as those about refused requests. */
  readonly expected?: RegExp;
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
    return new ConsoleBrowser(await chromium.launch({ executablePath: CHROMIUM ?? '' }));
  }

  stop(): Promise<void> {
    return this.#browser.close();
  }

  /**
   * Opens an address and uses the page.
   * @throws if the page reported errors, sent a request to another host, or cannot be used by everybody
   */
  async visit(address: string, use: (page: Page) => Promise<void>, options: VisitOptions = {}): Promise<void> {
    const { expected, otherHost, ...rest } = options;
    const context = await this.#browser.newContext(rest);
    const page = await context.newPage();
    context.setDefaultTimeout(STEP_MS);
    const faults = faultsOf(page, [new URL(address).host, otherHost], expected);
    try {
      await page.goto(address);
      await use(page);
      faults.push(...(await barriersIn(page)));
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

/** An agent with running jobs, and a browser that shows its console. */
export class ConsoleCluster {
  readonly agent: BuiltAgent;
  readonly browser: ConsoleBrowser;
  /** Goes with each request of the test itself. */
  token = '';

  private constructor(agent: BuiltAgent, browser: ConsoleBrowser) {
    this.agent = agent;
    this.browser = browser;
  }

  static async start({ flags = [], jobs = JOBS }: ConsoleOptions = {}): Promise<ConsoleCluster> {
    const [agent, browser] = await Promise.all([startBuiltAgent('-node=alder', ...flags), ConsoleBrowser.start()]);
    const cluster = new ConsoleCluster(agent, browser);
    for (const job of jobs) await cluster.run(job);
    return cluster;
  }

  async stop(): Promise<void> {
    await this.browser.stop();
    this.agent.program.kill('SIGINT');
    await this.agent.program.exit;
  }

  /** Opens a page of the console, such as `jobs`. See {@link ConsoleBrowser.visit}. */
  visit(path: string, use: (page: Page) => Promise<void>, options?: VisitOptions): Promise<void> {
    return this.browser.visit(`${this.agent.url}/ui/${path}`, use, options);
  }

  /** Sends a request to the agent. @returns its reply */
  async request<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(`${this.agent.url}${path}`, {
      method,
      headers: this.token === '' ? {} : { 'X-Nomad-Token': this.token },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** Gives the agent a little work, so that a profile has something to show. */
  async askUntil(over: AbortSignal): Promise<void> {
    for await (const _ of setInterval(PAUSE_MS)) {
      if (over.aborted) return;
      await this.request('GET', '/v1/agent/self');
    }
  }

  /** Submits a job file. @param options - `keepsSource`: whether the servers get its text, too, as from the command line */
  async run(source: string, { keepsSource = false, namespace = 'default' } = {}): Promise<void> {
    const Job = await this.request('PUT', '/v1/jobs/parse', { JobHCL: source });
    const kept = keepsSource ? { Submission: { Source: source, Format: 'hcl2' } } : {};
    await this.request('PUT', `/v1/jobs?namespace=${namespace}`, { Job, ...kept });
  }

  /** Waits for a running allocation of a job. @returns its id */
  runningAllocation(job: string): Promise<string> {
    return eventually(async () => {
      const path = `/v1/job/${job}/allocations`;
      const all = await this.request<readonly { readonly ID: string; readonly ClientStatus: string }[]>('GET', path);
      const running = all.find(({ ClientStatus }) => ClientStatus === 'running');
      if (running === undefined) throw new Error(`no allocation of ${job} runs: ${JSON.stringify(all)}`);
      return running.ID;
    });
  }
}

/** Collects what a page does wrong from now on. @param hosts - the only ones that it may send requests to */
function faultsOf(page: Page, hosts: readonly (string | undefined)[], expected: RegExp | undefined): string[] {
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
