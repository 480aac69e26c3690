#!/usr/bin/env node
import './early-signals.js';
import { runSteppe } from '@steppe/cli';

const exitCode = await runSteppe({
  loadAgentFactory: async () => {
    const { createServerAgent } = await import('./create-server-agent.js');
    return (config, host) => createServerAgent({ config, host });
  },
});
process.exit(exitCode);
