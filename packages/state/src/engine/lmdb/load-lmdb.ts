import { errorMessage } from '@steppe/values';
import { stateError } from '../../errors.js';

/**
 * Loads the library with its native module. It is large, so only agents that store their state in LMDB do this.
 * @param load - default: the installed library
 * @throws STATE_ENGINE_UNAVAILABLE if the binary for this platform is not installed
 */
export async function loadLmdb(load = () => import('#lmdb')): ReturnType<typeof load> {
  try {
    return await load();
  } catch (error) {
    const name = `@lmdb/lmdb-${process.platform}-${process.arch}`;
    throw stateError(
      { code: 'STATE_ENGINE_UNAVAILABLE' },
      `the lmdb engine needs the optional package ${name}: install it, or set server { state { engine } } to "memory" or "etcd" (${firstLine(errorMessage(error))})`,
      error,
    );
  }
}

/** Drops the require stack that Node.js appends to the message. */
const firstLine = (text: string): string => text.split('\n', 1)[0] ?? text;
