#!/usr/bin/env node
import './early-signals.js';
import { runProgram } from '@steppe/command-line';
import { CLIENT_AGENT_FLAGS } from '@steppe/config/internal';
import { holdYoungGeneration } from '@steppe/runtime/internal';

// An agent keeps working even if nothing reads its log.
for (const out of [process.stdout, process.stderr]) out.on('error', () => undefined);

const command = process.argv[2];
if (command === 'join' || command === 'start' || command === 'leave') {
  process.exit(await (await import('./machine-commands.js')).MACHINE_COMMANDS[command](process.argv.slice(2)));
}
const shared = command === 'config' && process.argv[3] === 'validate' ? 'config validate' : command;
if (shared === 'doctor' || shared === 'upgrade' || shared === 'config validate') {
  const words = process.argv.slice(2 + shared.split(' ').length);
  process.exit(await (await import('./shared-commands.js')).runWorkerCommand(shared, words));
}

process.exit(
  await runProgram(
    {
      name: 'steppe-worker',
      help: 'Runs a client agent in the foreground until a signal ends it. `steppe-worker join -help` shows how to add this machine to a cluster, `steppe-worker start` starts its agent again, `steppe-worker upgrade` restarts it after an installation, `steppe-worker leave` takes it out, `steppe-worker doctor` checks it, and `steppe-worker config validate` checks configuration files.',
      flags: CLIENT_AGENT_FLAGS,
      // The agent is loaded on demand, so that help and completion are quick.
      version: async () => (await import('./version.js')).versionText(),
      run: async (args) => {
        const releaseAfterStart = holdYoungGeneration();
        const [{ runAgentCommand }, { createWorkerAgent }] = await Promise.all([
          import('@steppe/agent-core'),
          import('./create-worker-agent.js'),
        ]);
        // Enables the client role by default, so that `steppe-worker -servers=HOST:PORT -data-dir=DIR` is enough.
        return runAgentCommand(['-client', ...args], process, (config, host) =>
          releaseAfterStart(createWorkerAgent({ config, host })),
        );
      },
    },
    process,
  ),
);
