import { expect, test } from '@jest/globals';
import { runInNewContext } from 'node:vm';
import { shouldCall } from './call-decision.js';
import type { CallObserver } from './call-observer.js';
import type { TaskFunction } from './default-export.js';
import { analyzeProgram } from './program-source.js';

/** Decides about a module that has loaded without calling its function, and has nothing left to do. */
async function decide(parameters: string, rest: string) {
  const main = `function main(${parameters}) {}`;
  const events: string[] = [];
  const decision = shouldCall(runInNewContext(`(${main})`) as TaskFunction, {
    // Without the name, the decision does not wait until this process is idle.
    program: { ...analyzeProgram(`export default ${main}\n${rest}`, 'main', [{}]), namesExport: false },
    observer: { hasRun: () => 'no' } as unknown as CallObserver,
    note: (text) => events.push(text),
  });
  return { isCalled: await decision, events };
}

test.each([
  ['', 'if (process.argv.includes("--apply")) await main();'],
  ['', 'try { work(); } catch { await main(); }'],
  ['', 'function start() { if (!existsSync("seeded")) main(); }\nstart();'],
  ['order', 'for (const order of []) await main(order);'],
  ['row', 'rows.map(main);'],
  ['', 'process.on("SIGTERM", main);'],
  ['', 'process.once("SIGINT", () => { main(); });'],
  ['left, right', 'console.log("ran");'],
])('main(%s) is skipped with an event after: %s', async (parameters, rest) => {
  expect(await decide(parameters, rest)).toEqual({
    isCalled: false,
    events: [expect.stringMatching(/does not call the default function main, .* Set run = "function"/)],
  });
});

test.each([
  ['', 'console.log("loaded");'],
  ['{ args }', 'if (process.argv.includes("--local")) await main({ args: [] });'],
  ['context', 'rows.map(main);'],
  ['', 'if (process.env.LOCAL) main();'],
  ['', 'process.on("SIGHUP", main);'],
  ['task, log', 'const pool = connect();'],
])('main(%s) is called after: %s', async (parameters, rest) => {
  expect(await decide(parameters, rest)).toMatchObject({ isCalled: true });
});
