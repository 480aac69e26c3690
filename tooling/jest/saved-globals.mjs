// Undoes what a test file has done to its global object, so that the next file can use the same one.

/** Jest keeps the tests, event handlers and settings of a file under these symbols. Others belong to libraries, which stay loaded. */
const SYMBOL_OF_FILE = /^(JEST_STATE_SYMBOL|EVENT_HANDLERS|TEST_TIMEOUT_SYMBOL)$|RETRY/;

/** @returns {() => void} a function that restores the global variables and the environment variables */
export function saveGlobals(global) {
  const descriptors = Object.getOwnPropertyDescriptors(global);
  const { env } = global.process;
  const variables = { ...env };
  return () => {
    for (const key of Reflect.ownKeys(global)) {
      const isOfFile = typeof key === 'string' || SYMBOL_OF_FILE.test(key.description);
      if (isOfFile && !Object.hasOwn(descriptors, key)) Reflect.deleteProperty(global, key);
    }
    for (const [name, descriptor] of Object.entries(descriptors)) Reflect.defineProperty(global, name, descriptor);
    for (const name of Object.keys(env)) delete env[name];
    global.process.env = Object.assign(env, variables);
    global.process.exitCode = undefined;
  };
}
