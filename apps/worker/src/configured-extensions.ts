// Only types: programs that embed the worker install `@steppe/agent` for them.
import type { loadConfiguredExtensions as ofAgent } from '@steppe/agent';
import { loadConfiguredExtensions as ofCore } from '@steppe/agent-core';

/** Loads the `extension` blocks of a configuration. */
export const loadConfiguredExtensions: typeof ofAgent = ofCore;
