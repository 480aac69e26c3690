// Preloaded into built servers, whose first signing key is then one of the stored ones. It would cost a fifth of their start.
const { TEST_KEY_POSITION } = process.env;
delete process.env.TEST_KEY_POSITION;

// Threads preload this file too, but no longer see the variable.
if (TEST_KEY_POSITION !== undefined) require('./test-keys.mjs').reuseTestKeys(Number(TEST_KEY_POSITION), 1);
