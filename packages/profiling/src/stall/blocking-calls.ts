import { syncBuiltinESMExports } from 'node:module';
import { runInThisContext } from 'node:vm';
import { READ_STACK } from '../inspector/read-stack.js';

/** The stack of the blocking call that is running, as JSON in shared memory. Its length is 0 if there is none. */
export interface AnnouncedCall {
  readonly length: Int32Array;
  readonly text: Uint8Array;
}

/** These calls take so long that reading the stack before each of them costs nothing in comparison. */
const ANNOUNCED = {
  child_process: ['execFileSync', 'execSync', 'spawnSync'],
  crypto: ['checkPrimeSync', 'generateKeyPairSync', 'generatePrimeSync', 'pbkdf2Sync', 'scryptSync'],
  v8: ['getHeapSnapshot', 'writeHeapSnapshot'],
};
/** These calls are frequent. Their wrapper only lets V8 serve an interrupt while the caller is still on the stack. */
const FREQUENT = {
  fs: ['appendFileSync', 'copyFileSync', 'cpSync', 'fsyncSync', 'openSync', 'readFileSync', 'readSync', 'readdirSync'],
};

/** Compiled without a file name, so that stacks show a wrapper as native code. */
const WRAP = `'use strict'; (original, announce, leave) => function (...args) {
  announce?.(${READ_STACK}(0));
  try { return Reflect.apply(original, this, args); } finally { leave(); }
}`;

type Wrap = (original: object, announce: ((stack: string) => void) | undefined, leave: () => void) => object;

/**
 * Wraps the functions of Node.js that block in native code, where no stack can be read.
 * @returns a function that restores them
 */
export function wrapBlockingCalls({ length, text }: AnnouncedCall): () => void {
  const wrap = runInThisContext(WRAP, { filename: '' }) as Wrap;
  const announce = (stack: string): void =>
    void Atomics.store(length, 0, new TextEncoder().encodeInto(stack, text).written);
  const leave = (): void => void Atomics.store(length, 0, 0);
  const restorers = Object.entries({ ...ANNOUNCED, ...FREQUENT }).flatMap(([id, names]) => {
    const exports = process.getBuiltinModule(id) as Record<string, object>;
    return names.map((name) => {
      const original = exports[name] ?? {};
      const wrapper = wrap(original, id in ANNOUNCED ? announce : undefined, leave);
      exports[name] = Object.defineProperty(wrapper, 'name', { value: name });
      return (): void => void (exports[name] === wrapper && (exports[name] = original));
    });
  });
  syncBuiltinESMExports();
  return () => {
    for (const restore of restorers) restore();
    syncBuiltinESMExports();
  };
}
