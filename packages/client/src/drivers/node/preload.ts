// Runs inside of tasks. A sandbox has no packages, so this file and its imports use only modules of Node.js.
import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { inspect } from 'node:util';
import { compileFunction } from 'node:vm';
import { refusalOf, shouldCall } from './call-decision.js';
import { CallObserver } from './call-observer.js';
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
import { checkListening } from './listen-check.js';
import type { PreloadSettings } from './module-task.js';
import { NOTE_FILES } from './note-files.js';
import { analyzeProgram, findExportedFunction, readsContext } from './program-source.js';

/** Every way to export a default leaves one of these in the source. */
const MAY_EXPORT =
  /export\s{0,20}default|\bdefault\s{0,20}[,}]|\.exports\s{0,20}=|exports\.default|["'](?:default|exports)["']/;
/** What Node.js calls the work that a function can leave behind. */
const PENDING_WORK: readonly (readonly [RegExp, string])[] = [
  [/^Timeout$/, 'a timer'],
  [/^ProcessWrap$/, 'a child process'],
  [/^(?:TCP|Connect|GetAddrInfo)/, 'a connection'],
  [/^FSReq/, 'a file operation'],
];

interface Companion {
  readonly heartbeat: NodeJS.Timeout;
  readonly observer: CallObserver | undefined;
  readonly initialEnv: NodeJS.ProcessEnv;
  /** Listens for the exit of the process until the module has loaded. */
  readonly onEarlyExit: (code: number) => void;
}

/** Hides the driver's settings and options from the program. The program's own threads get `undefined`. */
export function takeSettings(): PreloadSettings | undefined {
  const text = process.env['STEPPE_NODE_TASK'];
  delete process.env['STEPPE_NODE_TASK'];
  // `fork` and `cluster` would pass the options on.
  process.execArgv.length = 0;
  return text === undefined ? undefined : (JSON.parse(text) as PreloadSettings);
}

/** Sends heartbeats, and runs the default export of the module unless the program runs itself. */
export function accompanyProgram(settings: PreloadSettings, beat: () => void): void {
  beat();
  const heartbeat = setInterval(beat, settings.beatMs).unref();
  watchServers();
  checkListening(process.env['STEPPE_LISTEN_ADDRESS'] ?? '', (text) => leaveNote(settings, NOTE_FILES.listen, text));
  const observer = settings.run === undefined && mayExport(settings.module) ? CallObserver.start() : undefined;
  const onEarlyExit = (code: number): void => (code === 0 ? noteEarlyExit(settings, observer) : undefined);
  if (observer !== undefined || settings.run === 'function') process.once('exit', onEarlyExit);
  const companion = { heartbeat, observer, initialEnv: { ...process.env }, onEarlyExit };
  // By then, Node.js has begun to load the main module.
  setImmediate(() => {
    (settings.run === 'function' ? importAndCall : runDefaultExport)(settings, companion)
      .catch((error: unknown) => {
        process.stderr.write(`The default export of the module failed: ${inspect(error)}\n`);
        exitAfterOutput(1);
      })
      .finally(() => observer?.stop());
  });
}

function mayExport(module: string): boolean {
  try {
    return MAY_EXPORT.test(readFileSync(createRequire(module).resolve(module), 'latin1'));
  } catch {
    return false;
  }
}

/** An ES module that has not finished loading shows no exports, so its source has to do. */
function noteEarlyExit(settings: PreloadSettings, observer: CallObserver | undefined): void {
  if (settings.run === 'function') {
    const text =
      'The task has run = "function", but its module has ended the process before the default function was called';
    return leaveNote(settings, NOTE_FILES.call, text);
  }
  try {
    const require = createRequire(settings.module);
    const file = require.resolve(settings.module);
    const exported = withoutInterop(require.cache[file]?.exports);
    const name =
      isFunction(exported) && !isApp(exported) ? exported.name : findExportedFunction(readFileSync(file, 'utf8'));
    if (name === undefined) return;
    const reason = observer?.hasRunByName(file, name) ? 'the module has called it' : 'the module has ended the process';
    leaveNote(settings, NOTE_FILES.call, refusalOf(name, reason));
  } catch {
    // The program has removed its own file.
  }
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

async function importAndCall(settings: PreloadSettings, { heartbeat, onEarlyExit }: Companion): Promise<void> {
  const exported = withoutInterop(await loadAsLibrary(settings.module));
  process.off('exit', onEarlyExit);
  if (isApp(exported)) return isServed(exported) ? undefined : serveApp(exported, { mayListen: false });
  if (isFunction(exported)) return call(exported, settings, { heartbeat, endsTask: true });
  const problem = 'The task has run = "function", but the default export of its module is not a function';
  leaveNote(settings, NOTE_FILES.call, problem);
  return exitAfterOutput(1);
}

async function runDefaultExport(
  settings: PreloadSettings,
  { heartbeat, observer, initialEnv, onEarlyExit }: Companion,
): Promise<void> {
  const { module, run } = settings;
  // Node.js itself reports a main module that is missing or throws.
  const { file = module, exported } = (await awaitMainModule(module).catch(() => undefined)) ?? {};
  process.off('exit', onEarlyExit);
  if (!isFunction(exported) || (isApp(exported) ? isServed(exported) : run === 'program')) return;
  const program = analyzeProgram(readFileSync(file, 'utf8'), exported.name, [initialEnv, process.env]);
  if (isApp(exported)) {
    const isUnused = !program.callsExport && !program.passesExport && !program.listensOnExport;
    const hasOtherServer = hasServer() || program.listensLater;
    if (!hasOtherServer || (isUnused && hasFreePort())) serveApp(exported, { mayListen: program.passesExport });
    return;
  }
  const note = (text: string): void => leaveNote(settings, NOTE_FILES.call, text);
  if (!(await shouldCall(exported, { program, observer, note }))) return;
  observer?.stop();
  const hasOwnWork = hasServer() || program.listensLater || program.startsWork;
  await call(exported, settings, { heartbeat, endsTask: readsContext(String(exported)) || !hasOwnWork });
}

const isFunction = (value: unknown): value is TaskFunction =>
  typeof value === 'function' && !/^class\b/.test(String(value));

async function call(
  main: TaskFunction,
  settings: PreloadSettings,
  { heartbeat, endsTask }: Pick<Companion, 'heartbeat'> & { readonly endsTask: boolean },
): Promise<void> {
  // The function may wait for nothing but its signal.
  heartbeat.ref();
  const onReturn = (isEnding: boolean): void => {
    heartbeat.unref();
    const active = isEnding && settings.run === undefined ? process.getActiveResourcesInfo() : [];
    const pending = PENDING_WORK.filter(([kind]) => active.some((each) => kind.test(each))).map(([, name]) => name);
    if (pending.length === 0) return;
    const remedy = 'Await that work, or set run = "function" if it is not needed';
    const text = `The task ends because its default function has returned, and does not wait for ${pending.join(' or ')}. ${remedy}`;
    leaveNote(settings, NOTE_FILES.end, text);
  };
  await callFunction(main, { endsTask, onReturn });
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
async function awaitMainModule(module: string): Promise<{ readonly file: string; readonly exported: unknown }> {
  const { main, resolve } = createRequire(module);
  const file = main?.filename ?? resolve(module);
  const value: unknown =
    main === undefined ? propertyOf(await import(pathToFileURL(file).href), 'default') : main.loaded && main.exports;
  return { file, exported: withoutInterop(value) };
}

/** Compilers mark the CommonJS form of an ES module. */
const withoutInterop = (value: unknown): unknown =>
  (propertyOf(value, '__esModule') === true ? propertyOf(value, 'default') : undefined) ?? value;
