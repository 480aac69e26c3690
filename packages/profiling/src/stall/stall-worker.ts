import { TERMINATED } from '../inspector/read-stack.js';

/** The innermost frame of a stack that could only be read when the stall was over. */
export const AFTER_NATIVE_CODE = '(after native code or garbage collection)';

/**
 * The source of the thread that watches the event loop of its parent. While the parent's beat is overdue, it reads the
 * parent's stack with one `Runtime.evaluate`, which V8 serves as an interrupt. It enables no domain of the inspector.
 *
 * It must never pause its parent. If the pause begins inside the handler of another inspector message, Node.js does not
 * deliver the message that would resume it. A sampling profiler does not work either: only the blocked thread can read it.
 *
 * Kept as a string, so that it needs no separate file when the program is bundled. For the same reason, it reads the
 * source maps of a stuck parent with the class of Node.js.
 */
export const STALL_WORKER = String.raw`
'use strict';
const { parentPort, workerData, Worker } = require('node:worker_threads');
const { beats, call, threadId, thresholdMs, stuckMs, file, installPrefix, expression } = workerData;
const fs = require('node:fs');
const { fileURLToPath, pathToFileURL } = require('node:url');
const note = (functionName) => ({ functionName, url: '' });
const now = () => Number(process.hrtime.bigint()) / 1e6;
const firstMs = thresholdMs * 0.75;
const lateMs = 100;
let stall = { beat: -1n };
let previous = stall;
let asking, reporting, reporter;
let dueAt = now();
let endedFreeze = { fromMs: 0, toMs: 0 };

function look() {
  const [beat, at] = [Atomics.load(beats, 0), now()];
  const beatMs = Number(beat) / 1e6;
  if (beat !== stall.beat) {
    recover();
    [previous, stall] = [stall, { beat, stacks: [], frozenMs: 0, nextMs: firstMs, nextReportMs: stuckMs }];
  }
  // If this thread is late too, the whole process has not run, and the parent gets a moment to continue.
  const wasFrozen = at - dueAt > lateMs;
  if (wasFrozen) stall.frozenMs += at - Math.max(dueAt, beatMs);
  // If the parent has continued first, the freeze belongs to the stall before its beat.
  if (wasFrozen && beatMs > dueAt) endedFreeze = { fromMs: dueAt, toMs: beatMs };
  const ageMs = at - beatMs - stall.frozenMs;
  if (!wasFrozen && ageMs >= stall.nextMs) {
    // The intervals grow, so that a stall of a day has fifty stacks.
    stall.nextMs = ageMs * 1.25;
    asking ??= sample(stall, at).catch(fail).finally(() => (asking = undefined));
  }
  if (!wasFrozen && ageMs >= stall.nextReportMs) report(ageMs);
  const waitMs = wasFrozen ? lateMs / 2 : ageMs < firstMs ? firstMs - ageMs : Math.min(lateMs, thresholdMs / 4);
  dueAt = now() + Math.min(waitMs, 60_000);
  setTimeout(look, Math.ceil(dueAt - now()));
}

async function sample(sampled, askedAt) {
  const [frozenBefore, announced] = [sampled.frozenMs, announcedCall()];
  sampled.askedAt = askedAt;
  const frames = announced ?? JSON.parse((await evaluate()) ?? '[]');
  sampled.askedAt = undefined;
  if (frames.length === 0) return;
  for (const frame of frames) if (require('node:path').isAbsolute(frame.url)) frame.url = pathToFileURL(frame.url).href;
  // Native code serves no interrupts, so a late answer shows where the thread has continued.
  if (now() - askedAt - (sampled.frozenMs - frozenBefore) > lateMs) {
    frames.splice(0, frames[0].isEntered ? 1 : 0, note('${AFTER_NATIVE_CODE}'));
  }
  sampled.stacks.push({ atMs: now() - Number(sampled.beat) / 1e6 - sampled.frozenMs, frames });
}

/** The stack that a blocking call has written to shared memory. The parent may be overwriting it. */
function announcedCall() {
  try {
    const length = Atomics.load(call.length, 0);
    return length === 0 ? undefined : JSON.parse(Buffer.from(call.text.slice(0, length)));
  } catch {}
}

function evaluate() {
  const session = new (require('node:inspector').Session)();
  session.connectToMainThread();
  const [method, params] = ['Runtime.evaluate', { expression, silent: true }];
  return new Promise((resolve) => {
    const answer = (error, result, post) => {
      if (error?.message.endsWith('${TERMINATED}')) post('Runtime.terminateExecution');
      resolve(result?.result?.value);
    };
    if (threadId === 0) return session.post(method, params, (error, result) => answer(error, result, (next) => session.post(next)));
    // The inspector of a worker is only reached through that of the main thread.
    const send = (sessionId, message) => session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify(message) });
    session.on('NodeWorker.receivedMessageFromWorker', ({ params: { sessionId, message } }) => {
      const { error, result } = JSON.parse(message);
      answer(error, result, (next) => send(sessionId, { id: 2, method: next }));
    });
    session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
      if (workerInfo.title.startsWith('[worker ' + threadId + ']')) send(sessionId, { id: 1, method, params });
    });
    session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
    setTimeout(resolve, 5_000);
  }).then((value) => new Promise((resolve) => setImmediate(() => resolve(value, session.disconnect()))));
}

function report(durationMs) {
  const isNative = now() - stall.askedAt > lateMs * 5;
  const last = isNative ? [note('(native code or garbage collection)')] : stall.stacks.at(-1)?.frames;
  // A thread that answers without a stack is idle, and only its timers are off, as in a test with fake timers.
  if (last === undefined) return;
  stall.nextReportMs = durationMs * 2;
  const maps = new Map();
  const stuck = { timeMs: Math.round(Date.now() - durationMs), durationMs: Math.round(durationMs), stack: last.map((frame) => sourceOf(frame, maps)) };
  const lines = stuck.stack.map(({ functionName, file, line }) => '    at ' + functionName + (file && ' (' + file + ':' + line + ')'));
  stall.isStuck = true;
  if (reporting !== undefined) attempt(() => {
    reporter ??= new Worker(reporting.program, { workerData: reporting.data, execArgv: [] }).on('error', fail);
    reporter.postMessage(stuck);
  });
  // Asynchronous, because a full pipe may be what the parent waits for.
  fs.write(2, 'The event loop has been stalled for ' + (durationMs / 1e3).toFixed(1) + 's:\n' + lines.join('\n') + '\n', () => {});
  if (file) attempt(() => {
    fs.writeFileSync(file + '.new', JSON.stringify(stuck), { mode: 0o600, flush: true });
    fs.renameSync(file + '.new', file);
  });
}

function recover() {
  if (!stall.isStuck) return;
  stall.isStuck = false;
  if (file) attempt(() => fs.rmSync(file, { force: true }));
  reporter?.postMessage(null);
  reporter = undefined;
}

function sourceOf({ functionName, url, lineNumber, columnNumber }, maps) {
  const frame = { functionName: functionName || '(anonymous)', file: url, line: url ? lineNumber + 1 : 0 };
  try {
    frame.file = fileURLToPath(url);
    if (!maps.has(url)) maps.set(url, undefined).set(url, readMap(frame.file, url));
    const { map, base } = maps.get(url);
    const { originalSource, originalLine } = map.findEntry(lineNumber, columnNumber);
    const source = new URL(originalSource ?? url, base);
    if (originalSource) Object.assign(frame, { file: source.protocol === 'file:' ? fileURLToPath(source) : source.href, line: originalLine + 1 });
  } catch {}
  return frame.file.startsWith(installPrefix) ? { ...frame, file: frame.file.slice(installPrefix.length) } : frame;
}

function readMap(path, url) {
  const link = fs.existsSync(path + '.map') ? url + '.map' : fs.readFileSync(path, 'utf8').split('//# sourceMappingURL=').slice(1).pop().trim();
  const isInline = link.startsWith('data:');
  const own = isInline ? url : new URL(link, url);
  const payload = JSON.parse(isInline ? Buffer.from(link.slice(link.indexOf(',') + 1), 'base64') : fs.readFileSync(own));
  return { map: new (require('node:module').SourceMap)(payload), base: new URL(payload.sourceRoot ?? '', own) };
}

function attempt(action) {
  try { action(); } catch (error) { fail(error); }
}

function fail(error) {
  parentPort.postMessage({ error: String(error) });
}

parentPort.on('message', async (message) => {
  if (typeof message !== 'bigint') return void (reporting = message);
  const ended = [stall, previous].find(({ beat }) => beat === message);
  const endedMs = Math.max(0, endedFreeze.toMs - Math.max(endedFreeze.fromMs, Number(message) / 1e6));
  // This thread may have got the message before its overdue timer.
  const frozenMs = (ended?.frozenMs ?? 0) + endedMs + (now() - dueAt > lateMs ? now() - dueAt : 0);
  if (ended === stall) recover();
  if (ended?.askedAt !== undefined) await Promise.race([asking, new Promise((resolve) => setTimeout(resolve, 1_000))]);
  parentPort.postMessage({ beat: message, stacks: ended?.stacks ?? [], frozenMs });
});
look();
`;
