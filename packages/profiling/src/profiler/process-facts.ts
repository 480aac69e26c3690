import { readdir } from 'node:fs/promises';

/** Port: information about the process for profiles. */
export interface ProcessFacts {
  /**
   * The complete command line. May contain secrets passed as flags, so only callers with debug permission may see it.
   */
  readonly argv: readonly string[];
  memoryUsage(): NodeJS.MemoryUsage;
  /** Types of the resources that keep the event loop alive, one entry each, such as `TCPSocketWrap`. */
  activeResources(): readonly string[];
  /** Number of threads of the process according to the system; `undefined` if unknown. */
  threadCount(): Promise<number | undefined>;
}

/** Reads the facts of a Node.js process, normally `process`. */
export function factsOf(nodeProcess: NodeJS.Process, taskDirectory = '/proc/self/task'): ProcessFacts {
  return {
    argv: [nodeProcess.argv0, ...nodeProcess.execArgv, ...nodeProcess.argv.slice(1)],
    memoryUsage: () => nodeProcess.memoryUsage(),
    activeResources: () => nodeProcess.getActiveResourcesInfo(),
    threadCount: async () => {
      try {
        return (await readdir(taskDirectory)).length;
      } catch {
        // Only Linux has the directory.
        return undefined;
      }
    },
  };
}
