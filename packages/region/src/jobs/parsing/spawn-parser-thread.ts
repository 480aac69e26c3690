import { spawnThread } from '../../threads/spawn-thread.js';
import type { ParserThreadPort } from './parser-messages.js';

/** Starts the parser in a worker thread. A file that exceeds the memory limit terminates only that thread. */
export const spawnParserThread = (): ParserThreadPort => spawnThread('parser', { maxOldGenerationSizeMb: 512 });
