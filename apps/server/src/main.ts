#!/usr/bin/env node
import './early-signals.js';
import { runSteppe } from '@steppe/cli';

if (process.argv[2] === 'agent') (await import('./agent-heap.js')).configureHeap();
const exitCode = await runSteppe({
  loadAgentFactory: async () => {
    const releaseAfterStart = (await import('./agent-heap.js')).holdYoungGeneration();
    const { createServerAgent } = await import('./create-server-agent.js');
    return (config, host) => releaseAfterStart(createServerAgent({ config, host }));
  },
});
process.exit(exitCode);
