import { readFileSync } from 'node:fs';
import type { Profiler, Runtime, Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

type Range = Profiler.CoverageRange;

interface Script {
  readonly url: string;
  /** The functions that have run. V8 reports each only once. */
  readonly ranges: Range[];
}

interface Answers {
  'Profiler.enable': object;
  'Profiler.startPreciseCoverage': object;
  'Profiler.takePreciseCoverage': Profiler.TakePreciseCoverageReturnType;
  'Runtime.evaluate': Runtime.EvaluateReturnType;
  'Runtime.getProperties': Runtime.GetPropertiesReturnType;
}

const FIRST_READING_MS = 1_000;
const LONGEST_WAIT_MS = 60_000;
const HANDOVER = '__steppeDefaultExport';

/**
 * Asks V8 which functions have run. It records only whether they have, because counting calls turns off the optimizer.
 * V8 inlines no function before it has reported it, so a module that takes long to load is read in between.
 */
export class CallObserver {
  readonly #session: Session;
  /** By the ID of the script. */
  readonly #scripts = new Map<string, Script>();
  #timer: NodeJS.Timeout | undefined;

  /** @returns `undefined` without an inspector, as under the permission model of Node.js */
  static start(): CallObserver | undefined {
    // An isolate has only one coverage, which the job has asked for itself.
    if (process.env['NODE_V8_COVERAGE']) return undefined;
    try {
      const inspector = createRequire(process.execPath)('node:inspector') as { Session: new () => Session };
      return new CallObserver(new inspector.Session());
    } catch {
      return undefined;
    }
  }

  private constructor(session: Session) {
    this.#session = session;
    session.connect();
    this.#post('Profiler.enable');
    this.#post('Profiler.startPreciseCoverage', { callCount: false, detailed: false });
    this.#readAfter(FIRST_READING_MS);
  }

  /**
   * Whether a function has been called. Returns `undefined` if V8 cannot tell, as for an inner function, whose closures
   * it counts together.
   */
  hasRun(target: object): boolean | undefined {
    try {
      const located = this.#locate(target);
      if (located === undefined) return undefined;
      this.#read();
      const script = this.#scripts.get(located.scriptId);
      const own = script && findFunction(script, located.text);
      if (script === undefined || own === undefined) return false;
      const encloses = ({ startOffset, endOffset }: Range): boolean =>
        startOffset > 0 && startOffset < own.startOffset && endOffset >= own.endOffset;
      return script.ranges.some(encloses) ? undefined : true;
    } catch {
      // The program has stopped the coverage, or has removed its own file.
      return undefined;
    }
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#session.disconnect();
  }

  #readAfter(ms: number): void {
    this.#timer = setTimeout(() => {
      this.#read();
      this.#readAfter(Math.min(2 * ms, LONGEST_WAIT_MS));
    }, ms).unref();
  }

  #read(): void {
    const taken = this.#post('Profiler.takePreciseCoverage');
    for (const { scriptId, url, functions } of taken?.result ?? []) {
      const script = this.#scripts.get(scriptId) ?? { url, ranges: [] };
      this.#scripts.set(scriptId, script);
      for (const { ranges } of functions) {
        const [range] = ranges;
        if (range !== undefined && range.count > 0) script.ranges.push(range);
      }
    }
  }

  /** The script and the source text of a function, or of the one that it is bound to. */
  #locate(target: object): { readonly scriptId: string; readonly text: string } | undefined {
    // The inspector reaches a value only through an expression.
    Reflect.set(globalThis, HANDOVER, target);
    let remote = this.#post('Runtime.evaluate', { expression: HANDOVER })?.result;
    Reflect.deleteProperty(globalThis, HANDOVER);
    while (remote !== undefined) {
      const request = { objectId: remote.objectId, ownProperties: true };
      const found = this.#post('Runtime.getProperties', request)?.internalProperties;
      const location: unknown = found?.find(({ name }) => name === '[[FunctionLocation]]')?.value?.value;
      if (location !== undefined) return { ...(location as { scriptId: string }), text: remote.description ?? '' };
      remote = found?.find(({ name }) => name === '[[TargetFunction]]' || name === '[[Target]]')?.value;
    }
    return undefined;
  }

  /** A session in the same thread answers at once. */
  #post<Method extends keyof Answers>(method: Method, parameters: object = {}): Answers[Method] | undefined {
    let result: Answers[Method] | undefined;
    this.#session.post(
      method,
      parameters,
      (error, answer) => (result = error === null ? (answer as Answers[Method]) : undefined),
    );
    return result;
  }
}

/** Positions are exact unless a loader has changed the source. Then the length has to do. */
function findFunction({ url, ranges }: Script, text: string): Range | undefined {
  const alike = ranges.filter(({ startOffset, endOffset }) => endOffset - startOffset === text.length);
  if (alike.length === 0) return undefined;
  const source = readFileSync(url.startsWith('file:') ? fileURLToPath(url) : url, 'utf8');
  if (!source.includes(text)) return alike[0];
  // Node.js removes a byte order mark from an ES module.
  const shifts = source.startsWith('\uFEFF') ? [0, 1] : [0];
  return alike.find(({ startOffset }) => shifts.some((shift) => source.startsWith(text, startOffset + shift)));
}
