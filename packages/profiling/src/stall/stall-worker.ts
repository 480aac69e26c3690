/**
 * The source of the watchdog thread for the event loop of its parent. It checks whether a counter changes; while it
 * does not, it interrupts the parent with an expression that throws, and reads the stack from the exception.
 *
 * The watchdog must never pause its parent. If the pause begins inside the handler of another inspector message, Node.js
 * does not deliver the message that would resume it. A sampling profiler does not work either: V8's does not know the
 * names of functions compiled before the sampling started, and a long loop runs exactly such code.
 *
 * Kept as a string, so that it needs no separate file when the program is bundled.
 */
export const STALL_WORKER = String.raw`
'use strict';
const { Session } = require('node:inspector');
const { parentPort, workerData } = require('node:worker_threads');
const { beats, threadId, thresholdMs } = workerData;
const counter = new Int32Array(beats);

let seen = -1;
let movedAt = performance.now();
let nextStackMs = thresholdMs;
let session;
let post;
let stacks = [];

const look = () => {
  const count = Atomics.load(counter, 0);
  const stallMs = performance.now() - movedAt;
  if (count === seen) {
    if (stallMs >= nextStackMs) askForStack(stallMs);
    return;
  }
  if (stallMs >= thresholdMs) parentPort.postMessage({ stallMs, stacks });
  letGo();
  seen = count;
  movedAt = performance.now();
  nextStackMs = thresholdMs;
  stacks = [];
};

const askForStack = (stallMs) => {
  // Stacks are recorded at growing intervals, so that a stall of minutes takes only a dozen.
  nextStackMs = stallMs * 2;
  try {
    if (session === undefined) connect();
    else interrupt();
  } catch (error) {
    clearInterval(timer);
    parentPort.postMessage({ error: String(error) });
  }
};

const connect = () => {
  session = new Session();
  session.connectToMainThread();
  if (threadId === 0) return begin((method, params) => session?.post(method, params, (_, result) => note(result)));
  // The inspector of a worker is only reached through that of the main thread.
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => note(JSON.parse(params.message).result));
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.startsWith('[worker ' + threadId + ']')) return;
    begin((method, params) =>
      session?.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method, params }) }),
    );
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
};

const begin = (send) => {
  post = send;
  // V8 records the stacks of exceptions only while this domain is enabled.
  post('Runtime.enable');
  interrupt();
};

const interrupt = () => post?.('Runtime.evaluate', { expression: 'throw 0', silent: true });

const note = (result) => {
  // The innermost frame is that of the expression.
  const frames = result?.exceptionDetails?.stackTrace?.callFrames.slice(1) ?? [];
  if (frames.length > 0) stacks.push({ atMs: performance.now() - movedAt, frames });
};

/** Disconnecting also cancels pending requests. */
const letGo = () => {
  session?.disconnect();
  session = undefined;
  post = undefined;
};

// Timers of more than 24.8 days fire immediately.
const timer = setInterval(look, Math.min(60_000, Math.max(1, Math.floor(thresholdMs / 4))));
`;
