import { build } from 'esbuild';

/** Bundles a program that runs an agent, and the programs that the agent starts in threads and processes. */
export async function bundleProgram(main: string, directory: string): Promise<void> {
  await build({
    entryPoints: {
      main,
      // The agent looks for these names next to its own file.
      'scheduler-thread': '@steppe/region/programs/scheduler-thread',
      'parser-thread': '@steppe/region/programs/parser-thread',
      'etcd-keeper': '@steppe/etcd-members/programs/etcd-keeper',
      'task-supervisor': '@steppe/client/programs/task-supervisor',
      'node-task': '@steppe/client/programs/node-task',
      'thread-task': '@steppe/client/programs/thread-task',
      'profile-converter': '@steppe/agent-core/programs/profile-converter',
      'stall-reporter': '@steppe/agent-core/programs/stall-reporter',
      'artifact-download': '@steppe/artifacts/programs/artifact-download',
      'template-renderer': '@steppe/task-files/programs/template-renderer',
    },
    outdir: directory,
    outExtension: { '.js': '.mjs' },
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    // Some dependencies are CommonJS modules, which call `require`.
    banner: {
      js: "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);",
    },
  });
}
