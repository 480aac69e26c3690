// Runs inside of tasks. A sandbox has no packages, so this file and its imports use only modules of Node.js.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import {
  callFunction,
  exitAfterOutput,
  hasServer,
  hasFreePort,
  isApp,
  isServed,
  propertyOf,
  serveApp,
  watchServers,
  type TaskFunction,
} from './default-export.js';
import type { PreloadSettings } from './module-task.js';
import { analyzeProgram, readsContext } from './program-source.js';

/** The source can mislead, and a task that does nothing would look successful. */
const NOT_CALLED =
  "The node driver does not call the default export, because the module seems to call it. If it does not, make `module` a file with `export { default } from './FILE'`.\n";

/** Hides the driver's settings and options from the program. The program's own threads get `undefined`. */
export function takeSettings(): PreloadSettings | undefined {
  const text = process.env['STEPPE_NODE_TASK'];
  delete process.env['STEPPE_NODE_TASK'];
  // `fork` and `cluster` would pass the options on.
  process.execArgv.length = 0;
  return text === undefined ? undefined : (JSON.parse(text) as PreloadSettings);
}

/** Sends heartbeats, and runs the default export of the main module unless the program runs itself. */
export function accompanyProgram({ module, beatMs }: PreloadSettings, beat: () => void): void {
  beat();
  const heartbeat = setInterval(beat, beatMs).unref();
  watchServers();
  const env = { ...process.env };
  // By then, Node.js has begun to load the main module.
  setImmediate(() => {
    runDefaultExport(module, heartbeat, env).catch((error: unknown) => {
      process.stderr.write(`The default export of the module failed: ${inspect(error)}\n`);
      exitAfterOutput(1);
    });
  });
}

async function runDefaultExport(
  module: string,
  heartbeat: NodeJS.Timeout,
  initialEnv: NodeJS.ProcessEnv,
): Promise<void> {
  // Node.js itself reports a main module that is missing or throws.
  const { file = module, exported } = (await awaitMainModule(module).catch(() => undefined)) ?? {};
  if (typeof exported !== 'function' || /^class\b/.test(String(exported))) return;
  if (isApp(exported) && isServed(exported)) return;
  const program = analyzeProgram(readFileSync(file, 'utf8'), exported.name, [initialEnv, process.env]);
  if (isApp(exported)) {
    const isUnused = !program.callsExport && !program.passesExport && !program.listensOnExport;
    const hasOtherServer = hasServer() || program.listensLater;
    if (!hasOtherServer || (isUnused && hasFreePort())) serveApp(exported, { mayListen: program.passesExport });
    return;
  }
  if (program.checksMainModule) return;
  const takesContext = readsContext(String(exported));
  if (program.callsExport && takesContext) process.stderr.write(NOT_CALLED);
  if (program.callsExport || (!takesContext && (program.passesExport || exported.length > 1))) return;
  const hasOwnWork = hasServer() || program.listensLater || program.startsWork;
  // The function may wait for nothing but its signal.
  heartbeat.ref();
  await callFunction(exported as TaskFunction, { endsTask: takesContext || !hasOwnWork });
  heartbeat.unref();
}

/** Waits until the main module has been evaluated, without evaluating it again, and returns its default export. */
async function awaitMainModule(module: string): Promise<{ readonly file: string; readonly exported: unknown }> {
  const { main, resolve } = createRequire(module);
  const file = main?.filename ?? resolve(module);
  const value: unknown =
    main === undefined ? propertyOf(await import(pathToFileURL(file).href), 'default') : main.loaded && main.exports;
  // Compilers mark the CommonJS form of an ES module.
  const compiled = propertyOf(value, '__esModule') === true ? propertyOf(value, 'default') : undefined;
  return { file, exported: compiled ?? value };
}
