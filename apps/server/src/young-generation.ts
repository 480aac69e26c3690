// V8 rejects the code caches of Node.js while a flag differs from its default, so the largest modules are loaded before.
import 'node:child_process';
import 'node:crypto';
import 'node:https';
import 'node:zlib';
import type { Agent } from '@steppe/agent';
import { setFlagsFromString } from 'node:v8';

/** A longer start is reading a large state, and needs the room. */
const MAX_START_MS = 1_000;

/**
 * Keeps V8's young generation at its size. Nearly all that loading allocates survives, so V8 would grow it by 15 MB or more,
 * for which an idle agent has no use.
 * @returns a function that lets it grow again once the given agent has started
 */
export function holdYoungGeneration(): (agent: Agent) => Agent {
  setFlagsFromString('--semi-space-growth-factor=1');
  return (agent) => {
    const timer = setTimeout(release, MAX_START_MS).unref();
    const start = agent.start.bind(agent);
    agent.start = () =>
      start().finally(() => {
        clearTimeout(timer);
        release();
      });
    return agent;
  };
}

const release = (): void => setFlagsFromString('--semi-space-growth-factor=2');
