// Preload of a `node` driver task: sends heartbeats, and runs the default export of the main module.
// A sandbox gets only this file, so it imports nothing but types and modules of Node.js.
import type { Server as HttpServer } from 'node:http';
import { createRequire } from 'node:module';
import { Server, Socket } from 'node:net';
import { pathToFileURL } from 'node:url';
import { isMainThread, parentPort } from 'node:worker_threads';
import type { PreloadSettings, TaskContext } from './module-task.js';

type TaskFunction = (context: TaskContext) => unknown;

interface App {
  listen(port: number): HttpServer;
}

/** A top-level statement of the main module, without comments and literals. */
interface Statement {
  readonly code: string;
  /** The code outside of braces. */
  readonly outline: string;
}

const HEARTBEAT_FD = 3;
const IDLE_CHECK_MS = 50;
const STOP_SIGNALS: readonly NodeJS.Signals[] = isMainThread ? ['SIGINT', 'SIGTERM'] : ['SIGINT', 'SIGTERM', 'SIGQUIT'];

/** Whether the program has called `listen` on any server. */
let hasListened = false;
let beforeListen: ((server: Server, address: unknown) => void) | undefined;

function preload(): void {
  const text = process.env['STEPPE_NODE_TASK'];
  delete process.env['STEPPE_NODE_TASK'];
  // `fork` and `cluster` would pass the driver's options on. Threads inherit them regardless, but find no settings.
  process.execArgv.length = 0;
  if (text === undefined) return;
  const { module, beatMs, title, isThread = false } = JSON.parse(text) as PreloadSettings;
  // An earlier preload of the job may have started this thread.
  if (isThread === isMainThread) return;
  if (isMainThread && title !== undefined) process.title = title;
  const beat = isThread ? connectToAgent() : connectToSupervisor();
  beat();
  const heartbeat = setInterval(beat, beatMs).unref();
  watchServers();
  // By then, Node.js has begun to load the main module.
  setImmediate(() => void runDefaultExport(module, heartbeat).catch(fail));
}

/** Returns a function that sends a heartbeat. A socket neither blocks nor waits for a busy thread pool. */
function connectToSupervisor(): () => void {
  const pipe = new Socket({ fd: HEARTBEAT_FD, readable: false }).unref();
  // The task outlives its supervisor.
  pipe.on('error', () => undefined);
  return () => {
    if (pipe.writableLength === 0) pipe.write('.');
  };
}

/** Emulates the signals that the agent sends as messages, and returns a function that sends a heartbeat. */
function connectToAgent(): () => void {
  parentPort?.on('message', (signal: NodeJS.Signals) => {
    if (!process.emit(signal, signal))
      process.exit(128 + process.getBuiltinModule('node:os').constants.signals[signal]);
  });
  parentPort?.unref();
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread, no window
  return () => parentPort?.postMessage('alive');
}

function watchServers(): void {
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes the server on
  Server.prototype.listen = new Proxy(Server.prototype.listen, {
    apply: (listen, server: Server, args: unknown[]): unknown => {
      hasListened = true;
      beforeListen?.(server, args[0]);
      return Reflect.apply(listen, server, args);
    },
  });
}

async function runDefaultExport(module: string, heartbeat: NodeJS.Timeout): Promise<void> {
  // Node.js itself reports a main module that is missing or throws.
  const { file = module, exported } = (await awaitMainModule(module).catch(() => undefined)) ?? {};
  if (typeof exported !== 'function' || /^class\b/.test(String(exported))) return;
  if (isApp(exported) && hasListened) return;
  const statements = splitStatements(process.getBuiltinModule('node:fs').readFileSync(file, 'utf8'));
  const running = runningStatements(statements);
  const names = [exported.name, ...statements.flatMap(({ code }) => EXPORTED_NAME.exec(code)?.slice(1) ?? [])];
  const uses = running
    // The statement that creates the export may wrap a function of the same name.
    .filter(({ outline }) => !names.includes(ASSIGNMENT.exec(outline)?.[1] ?? '='))
    .flatMap(usesOf)
    .filter(({ name }) => names.includes(name));
  if (isApp(exported)) {
    if (!running.some(listensLater)) serveApp(exported, { mayListen: uses.length > 0 });
    return;
  }
  const takesContext = readsContext(String(exported));
  const isUsed = uses.some(({ isCall }) => isCall || !takesContext);
  if (isUsed || running.some(startsProgram) || (exported.length > 1 && !takesContext)) return;
  const hasOwnWork = hasListened || running.some(listensLater) || running.some(startsWork);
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

const propertyOf = (value: unknown, name: string): unknown => Reflect.get(new Object(value), name);

const isApp = (value: unknown): value is App =>
  ['listen', 'handle'].every((name) => typeof propertyOf(value, name) === 'function');

async function callFunction(main: TaskFunction, { endsTask }: { readonly endsTask: boolean }): Promise<void> {
  const ending = new AbortController();
  const { signal } = ending;
  const abort = (name: NodeJS.Signals): void => ending.abort(new Error(`the task was asked to stop: ${name}`));
  for (const name of STOP_SIGNALS) process.on(name, abort);
  try {
    await main(contextOf(signal));
  } catch (error) {
    if (!signal.aborted || ![error, propertyOf(error, 'cause')].includes(signal.reason)) throw error;
  }
  if (endsTask || signal.aborted) exitAfterOutput();
  else for (const name of STOP_SIGNALS) process.off(name, abort);
}

function contextOf(signal: AbortSignal): TaskContext {
  const { env } = process;
  return {
    signal,
    args: process.argv.slice(2),
    env,
    allocation: {
      id: env['NOMAD_ALLOC_ID'] ?? '',
      name: env['NOMAD_ALLOC_NAME'] ?? '',
      index: Number(env['NOMAD_ALLOC_INDEX'] ?? 0),
      job: env['NOMAD_JOB_ID'] ?? '',
      group: env['NOMAD_GROUP_NAME'] ?? '',
      task: env['NOMAD_TASK_NAME'] ?? '',
      namespace: env['NOMAD_NAMESPACE'] ?? '',
    },
  };
}

/** @param mayListen - whether the program has passed the app to other code, which may still serve it */
function serveApp(app: App, { mayListen }: { readonly mayListen: boolean }): void {
  const port = taskPort();
  if (typeof port === 'string') {
    console.error(`The default export is an Express app that does not listen, and ${port}.`);
    if (!mayListen) exitAfterOutput(1);
    process.once('beforeExit', () => {
      if (!hasListened) process.exitCode = 1;
    });
    return;
  }
  const server = app.listen(port);
  const stop = (signal: NodeJS.Signals): void => {
    if (!server.listening) return;
    // A program with a handler of its own decides when it has finished.
    server.close(process.listenerCount(signal) > 1 ? undefined : () => exitAfterOutput());
    setInterval(() => server.closeIdleConnections(), IDLE_CHECK_MS).unref();
  };
  for (const signal of STOP_SIGNALS) process.prependListener(signal, stop);
  // If the program listens after all, it takes over.
  beforeListen = (own, address) => {
    const handlers: unknown[] = own.listeners('request');
    if (Number(propertyOf(address, 'port') ?? address) !== port && !handlers.includes(app)) return;
    for (const signal of STOP_SIGNALS) process.off(signal, stop);
    server.close();
  };
}

/** The port of an exported app, or the reason why there is none. */
function taskPort(): number | string {
  const { env } = process;
  const names = env['PORT'] ? ['PORT'] : Object.keys(env).filter((name) => name.startsWith('NOMAD_PORT_'));
  const [text, ...others] = new Set(names.map((name) => env[name]));
  if (text === undefined) return 'the task has no port: add one to the network of its group, or set PORT';
  if (others.length > 0) return `the task has several ports: set PORT to one of ${names.join(', ')}`;
  const port = Number(text);
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : `${names[0]} is not a port: "${text}"`;
}

function fail(error: unknown): void {
  console.error('The default export of the module failed:', error);
  exitAfterOutput(1);
}

function exitAfterOutput(code?: number): void {
  const flushed = [process.stdout, process.stderr]
    .filter((stream) => stream.writable)
    .map(
      (stream) =>
        new Promise((resolve) => {
          stream.write('', resolve);
        }),
    );
  // Node.js reports unhandled rejections before the next turn.
  void Promise.all(flushed).then(() => setImmediate(() => process.exit(code ?? process.exitCode)));
}

// Nothing at run time tells whether a program is going to call its default export, so the rest reads its source.

const COMMENT = /\/\/.*|\/\*[^]*?(?:\*\/|$)/;
const STRING = /"(?:[^"\\\n]|\\[^])*"?|'(?:[^'\\\n]|\\[^])*'?/;
const REGEXP = /\/(?<=(?:[(,=:[!&|?{;>]|return)\s{0,40}\/)(?:[^/[\\\n]|\\.|\[(?:[^\]\\\n]|\\.)*\]?)*\/?/;
const TEMPLATE_TEXT = /(?:[^`\\$]|\\[^]|\$(?!\{))*(?:`|\$\{)?/y;
const EXPORTED_NAME =
  /^(?:export default|module\.exports ?=|exports\.default ?=) ?([\w$]+);?$|[{, ]([\w$]+) as default\b/;
const DECLARATION = /^(?:export )?(?:default )?(?:async )?(?:function|class)\b[ *]{0,3}([\w$]*)/;
const ASSIGNMENT = /^(?:export default|(?:export )?(?:const |let |var )?([\w$.]+)(?::[^=]*| )?=) ?/;
const FUNCTION = /^(?:async ?)?(?:function\b|(?:\([^()]*\)(?::[^=]*| )?|[\w$]+ ?)=>)/;

function splitStatements(source: string): Statement[] {
  const tokens = new RegExp(`(${COMMENT.source}|^#!.*|\\s+)|(${STRING.source}|${REGEXP.source})|[\\w$]+|[^]`, 'y');
  const statements: Statement[] = [];
  const open: string[] = [];
  let code: string[] = [];
  let outline: string[] = [];
  let last = '';
  const endStatement = (): void => {
    statements.push({ code: code.join('').trim(), outline: outline.join('').trim() });
    [code, outline] = [[], []];
  };
  for (let match = tokens.exec(source); match !== null; match = tokens.exec(source)) {
    if (match[1] !== undefined) {
      const continues = /[=>,?:&|]/.test(last) || /[{.]/.test(source.charAt(tokens.lastIndex));
      if (open.length === 0 && match[1].includes('\n') && !continues) endStatement();
      else for (const text of [code, outline]) if (text.at(-1) !== ' ') text.push(' ');
      continue;
    }
    last = match[2] === undefined ? match[0] : '"';
    const closed = ')]}'.includes(last) ? open.pop() : undefined;
    if (last === '`' || closed === '`') {
      TEMPLATE_TEXT.lastIndex = tokens.lastIndex;
      if (TEMPLATE_TEXT.exec(source)?.[0].endsWith('${') === true) open.push('`');
      tokens.lastIndex = TEMPLATE_TEXT.lastIndex;
      last = '"';
    }
    code.push(last);
    if (!open.includes('{')) outline.push(last);
    if ('([{'.includes(last)) open.push(last);
    if (open.length === 0 && ';}'.includes(last)) endStatement();
  }
  endStatement();
  return statements;
}

/** The statements that do more than define a function, and the definitions that they reach. */
function runningStatements(statements: readonly Statement[]): Statement[] {
  const definitions = new Map<string, Statement>();
  const running = new Set<Statement>();
  for (const statement of statements) {
    const { outline } = statement;
    const isAssigned = FUNCTION.test(outline.replace(ASSIGNMENT, ''));
    const definition = DECLARATION.exec(outline) ?? (isAssigned ? ASSIGNMENT.exec(outline) : null);
    if (definition !== null) definitions.set(definition[1] ?? '', statement);
    // Bundlers wrap each dependency in a function, and label functions with `__name`.
    else if (!/^(?:export default|(?:module\.)?exports(?:\.default)? ?=|Object\.|__name\()|__commonJS\(/.test(outline))
      running.add(statement);
  }
  for (const statement of running) {
    for (const { name } of usesOf(statement)) running.add(definitions.get(name) ?? statement);
  }
  return [...running];
}

/** The names that a statement calls, or passes to a function. */
function usesOf({ code, outline }: Statement): { readonly name: string; readonly isCall: boolean }[] {
  const calls = /(?<![\w$.]|function )([\w$]+)(?:\.call|\.apply)?\((?![^()]{0,200}\) ?\{)/g;
  const passes = /(?:[\w$]\(|,) ?([\w$]+)(?= ?\)|,[^(){}[\]]{0,200}[(){])/g;
  return [calls, passes].flatMap((pattern) => {
    const namesIn = (text: string): string[] => Array.from(text.matchAll(pattern), ([, name = '']) => name);
    // Minifiers reuse short names in inner scopes.
    const names = new Set([
      ...namesIn(outline.split(/[\w$]\)? ?=>|\bfunction\b/, 1).join('')),
      ...namesIn(code).filter((name) => name.length > 2),
    ]);
    return Array.from(names, (name) => ({ name, isCall: pattern === calls }));
  });
}

/** Whether a statement checks for the main module, or calls the CommonJS export. */
const startsProgram = ({ code, outline }: Statement): boolean =>
  /\brequire\.main ?===? ?module|module ?===? ?require\.main|!module\.parent|import\.meta\.main/.test(outline) ||
  [/argv\[1\]/, /import\.meta|__filename/, /==/].every((part) => part.test(outline)) ||
  /(?:module\.exports|exports\.default\)?)\(/.test(code);

/** Whether a statement begins work that may go on after the module has loaded, and that has an end. */
const startsWork = ({ outline }: Statement): boolean =>
  /^(?:void )?(?:\(async\b|(?!(?:setInterval|require|if|for|__\w+)\()[\w$]+\()/.test(outline) ||
  (/^[\w$.]+\(/.test(outline) && outline.includes('.then('));

/** Whether a statement listens in a function, which may not have run yet, or leaves that to workers. */
const listensLater = ({ code }: Statement): boolean =>
  /=>|\b(?:function|class)\b/.test(code.slice(0, code.lastIndexOf('.listen(') + 1)) ||
  /\.fork\(\)|cluster\.fork\(/.test(code);

/** Whether a function takes a property of the context from its first parameter. */
function readsContext(source: string): boolean {
  const [, bare, first = bare] = /^(?:async )?([\w$]+) ?=>|^[^(]*\(\s*([\w$]+|\{[^}]*)/.exec(source) ?? [];
  if (first === undefined) return false;
  if (/^(?:ctx|context)$/.test(first)) return true;
  const pattern = first.startsWith('{') ? first : source.slice(0, source.indexOf(`} = ${first}`) + 1);
  return ['signal', 'args', 'env', 'allocation'].some(
    (key) => pattern.includes(key) || source.includes(`${first}.${key}`),
  );
}

preload();
