// Runs inside of tasks. A sandbox has no packages, so this file and its imports use only modules of Node.js.
import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inspect, types } from 'node:util';
import { compileFunction } from 'node:vm';
import { CallObserver } from './call-observer.js';
import {
  callFunction,
  exitAfterOutput,
  hasFreePort,
  hasServer,
  isApp,
  isServed,
  propertyOf,
  serveApp,
  STOP_SIGNALS,
  taskPort,
  watchServers,
  type App,
  type TaskFunction,
} from './default-export.js';
import { checkListening } from './listen-check.js';
import type { PreloadSettings } from './module-task.js';
import { NOTE_FILES } from './note-files.js';
import { hasConnected, listPendingWork, watchConnections, whenIdle } from './pending-work.js';

/** How long a busy module has to serve its app before the driver does. It may first want to connect to a database. */
const SERVE_AFTER_MS = 10_000;
/** How long a busy module has to call its function or start a server, in the cases where the task otherwise fails. */
const FAIL_AFTER_MS = 30_000;
/** A server that closes within this time, or that does not keep the process alive, is not the module's main work. */
const SIDE_SERVER_MS = 1_000;
const REMEDY = 'Set run = "function" to have it called, or run = "program" to leave it to the module';
const MAIN_MODULE_CHECK =
  /require\.main\s*[!=]=|[!=]=\s*require\.main(?![.?\w])|import\.meta\.main\b|[!(]module\.parent(?![.?\w])|process\.argv\[1\][^;\n]{0,40}==|==[^;\n]{0,60}process\.argv\[1\]/;
const COMMENT = /(?:^|\s)\/[/*].*|^[ \t]*\*.*/gm;

/** Hides the driver's settings and options from the program. The program's own threads get `undefined`. */
export function takeSettings(): PreloadSettings | undefined {
  const text = process.env['STEPPE_NODE_TASK'];
  delete process.env['STEPPE_NODE_TASK'];
  // `fork` and `cluster` would pass the options on.
  process.execArgv.length = 0;
  return text === undefined ? undefined : (JSON.parse(text) as PreloadSettings);
}

/** Sends heartbeats, and runs the default export of the module as the setting `run` says. */
export function accompanyProgram(settings: PreloadSettings, beat: () => void): void {
  beat();
  const heartbeat = setInterval(beat, settings.beatMs).unref();
  watchServers();
  watchConnections();
  checkListening(process.env['STEPPE_LISTEN_ADDRESS'] ?? '', (text) => leaveNote(settings, NOTE_FILES.listen, text));
  (settings.run === 'function' ? importAndCall : followMainModule)(settings, heartbeat).catch((error: unknown) => {
    process.stderr.write(`The default export of the module failed: ${inspect(error)}\n`);
    exitAfterOutput(1);
  });
}

/** A CommonJS module is required, because an imported one has no `module.parent`, as if it were the main module. */
async function loadAsLibrary(module: string): Promise<unknown> {
  const require = createRequire(module);
  const file = require.resolve(module);
  if (/\.c?js$/.test(file) && isScript(readFileSync(file, 'utf8'))) return require(file);
  return propertyOf(await import(pathToFileURL(file).href), 'default');
}

function isScript(source: string): boolean {
  try {
    compileFunction(source);
    return true;
  } catch {
    return false;
  }
}

async function importAndCall(settings: PreloadSettings, heartbeat: NodeJS.Timeout): Promise<void> {
  await nextTurn();
  const allowExit = forbidSuccess(
    settings,
    'The task has run = "function", but its module has ended the process before the default function was called',
  );
  const exported = withoutInterop(await loadAsLibrary(settings.module).finally(allowExit));
  if (isApp(exported)) return isServed(exported) ? undefined : serveApp(exported);
  if (!isFunction(exported))
    return fail(settings, 'The task has run = "function", but the default export of its module is not a function');
  return call(exported, settings, heartbeat);
}

async function followMainModule(settings: PreloadSettings, heartbeat: NodeJS.Timeout): Promise<void> {
  const observer = settings.run === undefined ? CallObserver.start() : undefined;
  // By the next turn, Node.js has begun to load the main module.
  await nextTurn();
  // Node.js itself reports a main module that is missing or throws.
  const exported = await awaitMainModule(settings.module).catch(() => undefined);
  const isTask = settings.run === undefined && isFunction(exported) && !isApp(exported);
  const isDue = isTask && (await isLeftToDriver(exported, settings, () => observer?.hasRun(exported)));
  observer?.stop();
  if (isApp(exported)) return serveUnlessServed(exported, settings);
  if (!isDue) return undefined;
  leaveNote(settings, NOTE_FILES.call, 'The task does not set run, so the node driver calls the default function');
  return call(exported, settings, heartbeat);
}

/**
 * Whether the driver must call the default function, because the program has ended without calling it. In doubt, the
 * task fails, because a wrong guess would skip the call or make it twice.
 */
async function isLeftToDriver(
  main: TaskFunction,
  settings: PreloadSettings,
  hasRun: () => boolean | undefined,
): Promise<boolean> {
  const doubt = (reason: string): string =>
    `The node driver cannot tell whether to call the default function, because ${reason}. ${REMEDY}`;
  const skip = (reason: string): false => {
    leaveNote(
      settings,
      NOTE_FILES.call,
      `The node driver does not call the default function, because ${reason}. ${REMEDY}`,
    );
    return false;
  };
  if (hasRun() === true) return false;
  if (checksMainModule(settings.module, main))
    return skip('the module checks whether it is the main module, which it is');
  let isStopping = false;
  // After a stop signal, a handler may let the program run out of work, and the function must not be called then. A
  // signal without a handler gets no listener, so that it still ends the process.
  for (const signal of STOP_SIGNALS)
    if (process.listenerCount(signal) > 0) process.prependOnceListener(signal, () => (isStopping = true));
  const isWorking = (): boolean => isStopping || hasServer() || hasRun() === true;
  const allowExit = forbidSuccess(settings, doubt('the module has ended the process without calling it'), isWorking);
  const hasEnded = await whenIdle(hasServer() ? SIDE_SERVER_MS : FAIL_AFTER_MS);
  allowExit();
  const isCalled = hasRun();
  if (isCalled === true || isStopping || (hasEnded && Number(process.exitCode ?? 0) !== 0)) return false;
  if (hasServer() && !hasEnded) return skip('the module has started a server');
  const reason = [
    isCalled === undefined && 'the module may have called it',
    !hasEnded && 'the module is still busy, and may call it later',
    hasServer() && 'the module has started a server, and has then ended',
    main.length > 1 && 'it has several parameters',
  ].find((text) => text !== false);
  if (reason !== undefined) fail(settings, doubt(reason));
  return reason === undefined;
}

/** Whether the module checks that it is the main module. A check in a comment or inside the function does not count. */
function checksMainModule(module: string, main: TaskFunction): boolean {
  try {
    const source = readFileSync(createRequire(module).resolve(module), 'utf8');
    return MAIN_MODULE_CHECK.test(source.replace(String(main), '').replaceAll(COMMENT, ''));
  } catch {
    // The program may have moved its own file.
    return false;
  }
}

async function serveUnlessServed(app: App, settings: PreloadSettings): Promise<void> {
  // The primary process of `cluster` listens on behalf of its workers, which also counts as a server.
  const isAlreadyServed = (): boolean => isServed(app) || (hasServer() && !hasFreePort());
  if (isAlreadyServed()) return undefined;
  const hasEnded = await whenIdle(typeof taskPort() === 'number' ? SERVE_AFTER_MS : FAIL_AFTER_MS);
  if (isAlreadyServed() || (hasEnded && Number(process.exitCode ?? 0) !== 0)) return undefined;
  if (!hasEnded || !hasConnected()) return serveApp(app);
  const cause =
    'The module has opened a connection, and has then ended without serving its app, as after a failed start';
  return fail(settings, `${cause}. Look at its log. If nothing has failed, call app.listen(process.env.PORT)`);
}

/** Excludes classes, which cannot be called. Only a class has a read-only `prototype`. */
const isFunction = (value: unknown): value is TaskFunction =>
  typeof value === 'function' && Object.getOwnPropertyDescriptor(value, 'prototype')?.writable !== false;

async function call(main: TaskFunction, settings: PreloadSettings, heartbeat: NodeJS.Timeout): Promise<void> {
  if (types.isGeneratorFunction(main)) {
    const remedy = 'Export a function that iterates over it and set run = "function", or set run = "program"';
    return fail(settings, `The default function is a generator, so a call would do nothing. ${remedy}`);
  }
  // The function may wait for nothing but its signal.
  heartbeat.ref();
  return callFunction(main, (isEnding) => {
    heartbeat.unref();
    const pending = isEnding && settings.run === undefined ? listPendingWork() : [];
    if (pending.length === 0) return;
    const remedy = 'Await that work, or set run = "function" if it is not needed';
    const text = `The task ends because its default function has returned, and does not wait for ${pending.join(' or ')}. ${remedy}`;
    leaveNote(settings, NOTE_FILES.end, text);
  });
}

/** Turns an exit with the code 0 into a failure, until the returned function is called. */
function forbidSuccess(settings: PreloadSettings, problem: string, isExitAllowed?: () => boolean): () => void {
  const onExit = (code: number): void => {
    if (code !== 0 || isExitAllowed?.() === true) return;
    markFailed(settings, problem);
  };
  process.once('exit', onExit);
  return () => void process.off('exit', onExit);
}

function fail(settings: PreloadSettings, problem: string): void {
  // The program may end by itself before its output has been flushed.
  markFailed(settings, problem);
  exitAfterOutput(1);
}

/** Also writes the problem to the task's log, because reports of failures quote the log and not the events. */
function markFailed(settings: PreloadSettings, problem: string): void {
  writeNote(settings, NOTE_FILES.call, problem);
  process.stderr.write(`${problem}.\n`);
  process.exitCode = 1;
}

function leaveNote(settings: PreloadSettings, name: string, text: string): void {
  if (!writeNote(settings, name, text)) process.stderr.write(`${text}.\n`);
}

/** Replaces a note of that name which the agent has not read yet. */
function writeNote({ root = '.' }: PreloadSettings, name: string, text: string): boolean {
  try {
    const path = join(root, 'secrets', name);
    rmSync(path, { force: true });
    symlinkSync(text, path);
    return true;
  } catch {
    return false;
  }
}

/** Waits until the main module has been evaluated, without evaluating it again, and returns its default export. */
async function awaitMainModule(module: string): Promise<unknown> {
  const { main, resolve } = createRequire(module);
  const file = main?.filename ?? resolve(module);
  const value: unknown =
    main === undefined ? propertyOf(await import(pathToFileURL(file).href), 'default') : main.loaded && main.exports;
  return withoutInterop(value);
}

/** Compilers mark the CommonJS form of an ES module. */
const withoutInterop = (value: unknown): unknown =>
  (propertyOf(value, '__esModule') === true ? propertyOf(value, 'default') : undefined) ?? value;
