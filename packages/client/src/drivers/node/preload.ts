// Runs inside of tasks. A sandbox has no packages, so this file and its imports use only modules of Node.js.
import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { inspect, types } from 'node:util';
import { compileFunction } from 'node:vm';
import {
  callFunction,
  exitAfterOutput,
  hasFreePort,
  hasServer,
  isApp,
  isServed,
  propertyOf,
  serveApp,
  taskPort,
  watchServers,
  type App,
  type TaskFunction,
} from './default-export.js';
import { checkListening } from './listen-check.js';
import type { PreloadSettings } from './module-task.js';
import { NOTE_FILES } from './note-files.js';
import { hasConnected, listPendingWork, watchConnections, watchOwnWork, whenIdle } from './own-work.js';

/** How long a busy module has to serve its app, before the driver does. It may first want to connect to a database. */
const SERVE_AFTER_MS = 10_000;
/** How long a busy module has to start a server, if the task fails without one. */
const FAIL_AFTER_MS = 30_000;
const REMEDY = 'Set run = "function" to have it called, or run = "program" to leave it to the module';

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
  const findOwnWork = settings.run === undefined ? watchOwnWork() : undefined;
  // By the next turn, Node.js has begun to load the main module.
  await nextTurn();
  // Node.js itself reports a main module that is missing or throws.
  const exported = await awaitMainModule(settings.module).catch(() => undefined);
  const ownWork = findOwnWork?.();
  if (isApp(exported)) return serveUnlessServed(exported, settings);
  if (!isFunction(exported) || settings.run === 'program') return undefined;
  if (ownWork !== undefined) return requireServer(settings, `the module ${ownWork} by itself`);
  if (exported.length !== 1) return requireServer(settings, 'it does not declare exactly one parameter, the context');
  leaveNote(settings, NOTE_FILES.call, 'The task does not set run, so the node driver calls the default function');
  return call(exported, settings, heartbeat);
}

/** Only a server shows that a module does its work although its function is not called. Any other module fails. */
async function requireServer(settings: PreloadSettings, reason: string): Promise<void> {
  const problem = `The node driver cannot tell whether to call the default function, because ${reason}. ${REMEDY}`;
  const allowExit = forbidSuccess(settings, problem, hasServer);
  if (!hasServer()) await whenIdle(FAIL_AFTER_MS);
  allowExit();
  if (!hasServer()) return fail(settings, problem);
  const text = `The node driver does not call the default function, because the module has started a server. ${REMEDY}`;
  return leaveNote(settings, NOTE_FILES.call, text);
}

async function serveUnlessServed(app: App, settings: PreloadSettings): Promise<void> {
  // The primary process of `cluster` listens on behalf of its workers, which also counts as a server.
  const isTakenCareOf = (): boolean => isServed(app) || (hasServer() && !hasFreePort());
  if (isTakenCareOf()) return undefined;
  const hasEnded = await whenIdle(typeof taskPort() === 'number' ? SERVE_AFTER_MS : FAIL_AFTER_MS);
  if (isTakenCareOf() || (hasEnded && Number(process.exitCode ?? 0) !== 0)) return undefined;
  if (!hasEnded || !hasConnected()) return serveApp(app);
  const cause =
    'The module has opened a connection, and has then ended without serving its app, as after a failed start';
  return fail(settings, `${cause}. Look at its log. If nothing has failed, call app.listen(process.env.PORT)`);
}

/** A class is a function too, but it cannot be called, and only its `prototype` is read-only. */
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
function forbidSuccess(settings: PreloadSettings, problem: string, isExcused?: () => boolean): () => void {
  const onExit = (code: number): void => {
    if (code !== 0 || isExcused?.() === true) return;
    leaveNote(settings, NOTE_FILES.call, problem);
    process.exitCode = 1;
  };
  process.once('exit', onExit);
  return () => void process.off('exit', onExit);
}

function fail(settings: PreloadSettings, problem: string): void {
  leaveNote(settings, NOTE_FILES.call, problem);
  // The program may end by itself before its output has been flushed.
  process.exitCode = 1;
  exitAfterOutput(1);
}

/** Replaces a note of that name which the agent has not read yet. */
function leaveNote({ root = '.' }: PreloadSettings, name: string, text: string): void {
  try {
    const path = join(root, 'secrets', name);
    rmSync(path, { force: true });
    symlinkSync(text, path);
  } catch {
    process.stderr.write(`${text}.\n`);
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
