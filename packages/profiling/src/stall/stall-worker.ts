/**
 * The source of the watchdog thread for the event loop of its parent. It checks whether a counter changes; while it
 * does not, it pauses the parent briefly to read its stack. A sampling profiler does not work here: V8's does not
 * know the names of functions compiled before the sampling started, and a long loop runs exactly such code.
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
    else post?.('Debugger.pause');
  } catch (error) {
    clearInterval(timer);
    parentPort.postMessage({ error: String(error) });
  }
};

const connect = () => {
  session = new Session();
  session.connectToMainThread();
  const urls = new Map();
  session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) => urls.set(scriptId, url));
  session.on('Debugger.paused', ({ params: { callFrames } }) => {
    post?.('Debugger.resume');
    const frames = callFrames.map(({ functionName, location: { scriptId, lineNumber, columnNumber } }) => {
      return { functionName, url: urls.get(scriptId) ?? '', lineNumber, columnNumber };
    });
    stacks.push({ atMs: performance.now() - movedAt, frames });
  });
  if (threadId === 0) return begin((method) => session?.post(method));
  // The inspector of a worker is only reached through that of the main thread.
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    const message = JSON.parse(params.message);
    if (message.method !== undefined) session?.emit(message.method, message);
  });
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (!workerInfo.title.startsWith('[worker ' + threadId + ']')) return;
    begin((method) => session?.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method }) }));
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
};

const begin = (send) => {
  post = send;
  post('Debugger.enable');
  post('Debugger.pause');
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
