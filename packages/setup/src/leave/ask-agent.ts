import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import { isEvictionRefusal } from '@steppe/domain/internal';
import { LEAVE_FILES, LEAVE_REPLY, type LeaveOutcome, type LeaveRequest } from '@steppe/domain/schema/internal';
import { sleep } from '@steppe/runtime';
import { randomUUID } from 'node:crypto';
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isPresent, readIfPresent, replaceFile } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { commandLine, invocationOf } from '../plan/advice.js';
import { readAgentData } from '../steps/agent-data.js';
import type { Installation } from '../steps/installation.js';
import { findRunner } from '../steps/local-agents.js';

const ACCEPT_TIMEOUT_MS = 15_000;
const POLL_MS = 250;
const LAST_SERVER = { id: 'stopped', status: 'last' };

const readReply = (directory: string): (LeaveOutcome & { readonly id: string }) | undefined =>
  tryDecodeJson(LEAVE_REPLY, readIfPresent(join(directory, LEAVE_FILES.reply)) ?? '');

/** Whether the agent may have begun to leave since its start, which only a restart undoes. */
export const hasBegunToLeave = (directory: string): boolean =>
  ['pending', 'left', 'failed'].includes(readReply(directory)?.status ?? '');

/** An evicted client has no node to drain, so its failure to leave needs no -force. */
export const isEvicted = ({ reason = '' }: LeaveOutcome): boolean => isEvictionRefusal(reason);

/** Why the agent is out of its region, if `leave` has found that since its last start. */
export function readDeparture(directory: string): 'left' | 'evicted' | undefined {
  const reply = readReply(directory);
  if (reply?.status === 'left') return 'left';
  return reply !== undefined && isEvicted(reply) ? 'evicted' : undefined;
}

/** Asks the agent to leave, and waits for the outcome. */
export async function askAgent(
  agent: Installation,
  request: Omit<LeaveRequest, 'id'>,
  host: SetupHost,
): Promise<LeaveOutcome> {
  const { directory } = readAgentData(agent.layout, host);
  const start = commandLine(invocationOf(agent.layout, host), 'start');
  const stopped = { status: 'failed', reason: `its agent is not running, and \`${start}\` starts it` } as const;
  if ((await findRunner(agent, host)) === undefined) {
    const earlier = readReply(directory);
    if (earlier === undefined) return stopped;
    return earlier.status === 'left' || earlier.id === LAST_SERVER.id || isEvicted(earlier) ? earlier : stopped;
  }
  if (!isPresent(directory)) return { status: 'failed', reason: `${directory} is missing` };
  const id = randomUUID();
  const file = join(directory, LEAVE_FILES.request);
  replaceFile(file, JSON.stringify({ id, ...request }), 0o600, statSync(directory));
  const deadline = host.clock.monotonic() + ACCEPT_TIMEOUT_MS;
  for (;;) {
    await sleep(host.clock, POLL_MS);
    const reply = readReply(directory);
    if (reply?.id === id && reply.status !== 'pending') return reply;
    if ((await findRunner(agent, host)) === undefined) return stopped;
    if (reply?.id !== id && host.clock.monotonic() > deadline) {
      rmSync(file, { force: true });
      return {
        status: 'failed',
        reason: 'its agent does not answer',
      };
    }
  }
}

/** Lets a repeated command continue although the agent is stopped. Its next start removes the record. */
export function recordLastServer({ layout }: Installation, host: SetupHost): void {
  const { directory } = readAgentData(layout, host);
  if (!isPresent(directory)) return;
  replaceFile(join(directory, LEAVE_FILES.reply), JSON.stringify(LAST_SERVER), 0o600, statSync(directory));
}

/** Waits until a client that had left has told the servers of its return. */
export async function awaitRejoin({ layout }: Installation, host: SetupHost): Promise<void> {
  const marker = join(readAgentData(layout, host).directory, LEAVE_FILES.marker);
  const deadline = host.clock.monotonic() + ACCEPT_TIMEOUT_MS;
  while (isPresent(marker) && host.clock.monotonic() < deadline) await sleep(host.clock, POLL_MS);
  if (isPresent(marker))
    host.warn('The node may still be ineligible after `steppe leave`. `steppe node eligibility -enable` changes that.');
}
