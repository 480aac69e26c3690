import { ConnectionBudget, TICK_MS, type Demand } from './connection-budget.js';

/** Browsers open six HTTP/1.1 connections to a server for all tabs together. Two stay free for ordinary requests. */
const LIMIT = 4;
/** A proxy that speaks HTTP/2 or 3 has no such limit, but it opens a connection to the agent for each request. */
const MULTIPLEXED_LIMIT = 24;

const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
/** Unlike Web Locks, channels also exist without HTTPS. A new format of messages needs a new name. */
const channel = new BroadcastChannel('steppe.connections.1');

/** This tab's part of the budget. */
export const budget = new ConnectionBudget({
  tab: crypto.getRandomValues(new Uint32Array(2)).join('-'),
  limit: /^h[23]/.test(navigation?.nextHopProtocol ?? '') ? MULTIPLEXED_LIMIT : LIMIT,
  broadcast: (demand) => channel.postMessage(demand),
  now: () => Date.now(),
});

channel.addEventListener('message', ({ data }: MessageEvent<Demand>) => budget.receive(data));
addEventListener('focus', () => budget.prefer());
setInterval(() => budget.tick(), TICK_MS);
