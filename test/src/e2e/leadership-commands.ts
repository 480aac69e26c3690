import { expect } from '@jest/globals';
import { eventually } from '@steppe/testing';
import type { BuiltAgent } from '../kit/built-agent.js';

/** Waits until `operator autopilot health` exits with this code and prints this text, and its route has the matching status. */
export const waitForHealth = (server: BuiltAgent, code: 0 | 1, pattern: RegExp): Promise<void> =>
  eventually(async () => {
    // The request comes first, because it costs far less than the command.
    expect((await server.request('/v1/operator/autopilot/health')).status).toBe(code === 0 ? 200 : 429);
    expect(await server.command('operator autopilot health')).toEqual({ code, text: expect.stringMatching(pattern) });
  });

export const transferLeadership = (via: BuiltAgent, { host }: BuiltAgent): ReturnType<BuiltAgent['command']> =>
  via.command('operator raft transfer-leadership', `-peer-address=${host}:4647`);

/** Lets each of three servers lead, one after the other. The third one leads at the end. */
export async function letAllLead(servers: readonly BuiltAgent[]): Promise<void> {
  const [first, second, third] = servers as [BuiltAgent, BuiltAgent, BuiltAgent];
  for (const next of [second, third, first, third]) {
    const text = `Transferred leadership to peer with address "${next.host}:4647"\n`;
    expect(await transferLeadership(first, next)).toEqual({ code: 0, text });
    expect((await first.command('operator raft list-peers')).text).toMatch(new RegExp(`${next.host}:4647 +leader`));
  }
}
