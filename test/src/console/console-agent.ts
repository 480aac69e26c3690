import { afterAll, beforeAll } from '@jest/globals';
import { eventually } from '@steppe/testing';
import { setInterval } from 'node:timers/promises';
import type { ApiClient } from '../kit/api-client.js';
import type { BuiltAgent, LaunchOptions } from '../kit/built-agent.js';
import { Cluster } from '../kit/cluster.js';
import { JOBS } from './console-jobs.js';
import { ConsoleBrowser } from './console-page.js';

/** Between requests that keep an agent from being idle. */
const PAUSE_MS = 10;

interface ConsoleOptions extends LaunchOptions {
  /** Job files that run when the agent has started. */
  readonly jobs?: readonly string[];
}

interface ConsoleSetup {
  readonly cluster: Cluster;
  readonly agent: BuiltAgent;
  /** Opens a page of the console, such as `jobs`, or a full URL. */
  readonly visit: ConsoleBrowser['visit'];
}

/** Runs a development agent with jobs, and a browser, for the tests of the enclosing block. */
export function setUpConsole({ jobs = JOBS, ...options }: ConsoleOptions = {}): ConsoleSetup {
  const cluster = new Cluster();
  const agent = cluster.add({ name: 'alder', isDev: true, ...options });
  let browser: ConsoleBrowser;
  beforeAll(async () => {
    browser = await ConsoleBrowser.start();
    cluster.onStop(() => browser.stop());
    await cluster.start();
    for (const job of jobs) await submitJob(agent, job);
  });
  afterAll(() => cluster.stop());
  return {
    cluster,
    agent,
    visit: (path, ...rest) => browser.visit(URL.canParse(path) ? path : `${agent.url}/ui/${path}`, ...rest),
  };
}

/** Gives the agent a little work, so that a profile has something to show. */
export async function askUntil(agent: ApiClient, over: AbortSignal): Promise<void> {
  for await (const _ of setInterval(PAUSE_MS)) {
    if (over.aborted) return;
    await agent.json('/v1/agent/self');
  }
}

/** Submits a job file. @param options - `keepsSource`: whether the servers get its text, too, as from the command line */
export async function submitJob(
  agent: ApiClient,
  source: string,
  { keepsSource = false, namespace = 'default' } = {},
): Promise<void> {
  const Job = await agent.put('/v1/jobs/parse', { JobHCL: source });
  const kept = keepsSource ? { Submission: { Source: source, Format: 'hcl2' } } : {};
  await agent.put(`/v1/jobs?namespace=${namespace}`, { Job, ...kept });
}

/** Waits for a running allocation of a job. @returns its id */
export function waitForAllocation(agent: ApiClient, job: string): Promise<string> {
  return eventually(async () => {
    const path = `/v1/job/${job}/allocations`;
    const all = await agent.json<readonly { readonly ID: string; readonly ClientStatus: string }[]>(path);
    const running = all.find(({ ClientStatus }) => ClientStatus === 'running');
    if (running === undefined) throw new Error(`no allocation of ${job} runs: ${JSON.stringify(all)}`);
    return running.ID;
  });
}
