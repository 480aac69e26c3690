/** A longer start is reading a large state, and needs the room. */
const MAX_START_MS = 1_000;
/** V8 rejects the code caches of Node.js while a flag differs from its default, so the largest modules are loaded before. */
const LARGE_MODULES = ['child_process', 'crypto', 'http2', 'https', 'zlib'];

/**
 * Keeps V8's young generation at its current size. Nearly everything that is allocated during loading survives, so V8
 * would grow it by 15 MB or more, which an idle agent does not need. Call this only in programs that own their process.
 * A program that embeds an agent decides about its own heap.
 * @returns a function that lets the young generation grow again once the given agent has started
 */
export function holdYoungGeneration(): <Agent extends { start(): Promise<void> }>(agent: Agent) => Agent {
  for (const name of LARGE_MODULES) process.getBuiltinModule(name);
  setGrowthFactor(1);
  return (agent) => {
    const timer = setTimeout(setGrowthFactor, MAX_START_MS, 2).unref();
    const start = agent.start.bind(agent);
    agent.start = () =>
      start().finally(() => {
        clearTimeout(timer);
        setGrowthFactor(2);
      });
    return agent;
  };
}

const setGrowthFactor = (factor: number): void =>
  process.getBuiltinModule('node:v8').setFlagsFromString(`--semi-space-growth-factor=${factor}`);
