import { shortened } from '../message-text.js';
import type { Quorum } from './quorum.js';

/** What the agent's responses have shown. */
export type Evidence =
  | { readonly state: 'unreachable' | 'silent' }
  /** The agent responds, but it cannot tell who leads. */
  | { readonly state: 'no-servers' | 'no-region' | 'error'; readonly reason: string }
  | {
      readonly state: 'no-leader';
      /** Absent if the servers cannot be listed. */
      readonly quorum?: Quorum | undefined;
      /** Why the server that answers is unhealthy. */
      readonly trouble?: string | undefined;
      readonly code?: string;
    }
  | {
      readonly state: 'leader';
      readonly address: string;
      readonly isReachable: boolean;
      readonly quorum?: Quorum | undefined;
      readonly trouble?: string | undefined;
      readonly code?: string;
    };

/** Something that is wrong with the whole region, or with the way to it. */
export interface Outage {
  readonly title: string;
  readonly cause: string;
  /** What to do; commands are in backticks. It contains no text from outside. */
  readonly remedy: string;
  /** Whether the console's data is no longer current. */
  readonly isStale: boolean;
}

export interface Place {
  /** Host and port in the browser's address. */
  readonly host: string;
  readonly region: string;
}

const MAX_NAMES = 5;
const MAX_TEXT = 300;
const FROZEN = 'Tasks keep running, but nothing is scheduled and no change is accepted.';
const RECOVER =
  'Start the failed servers with their data. If they are gone for good, run `steppe operator raft recover DATA_DIR` on a surviving server.';
const GATHER = 'Start the other servers. If they run, check `retry_join`, `encrypt`, and port 4648 for TCP and UDP.';
/** Messages of a server's health checks. */
const OF_STORAGE = /\b(etcd|disk|storage)\b/i;
const STARTING = /^the server is starting/;

/** Whether a server's health message says that it has not loaded the state yet. */
export const isStarting = (trouble: string | undefined): boolean => STARTING.test(trouble ?? '');

const quoted = (message: string): string => `${shortened(message.trim().replace(/\.$/, ''), MAX_TEXT)}.`;
const stale = (title: string, cause: string, remedy: string): Outage => ({ title, cause, remedy, isStale: true });

/** Names the outage that the evidence shows; `undefined` if there is none. */
export function diagnose(evidence: Evidence, { host, region }: Place): Outage | undefined {
  switch (evidence.state) {
    case 'unreachable':
      return stale(
        'The browser cannot reach the agent',
        `The agent at ${host} is down, or the connection to it is broken. The rest of the region may be healthy.`,
        'Check your network and that the agent runs, or open the console on another server.',
      );
    case 'silent':
      return stale(
        'The agent is not responding',
        `Requests to ${host} get no response. The agent is overloaded or frozen, or the network drops packets.`,
        "Check the load of the agent's machine, or open the console on another server.",
      );
    case 'no-servers':
      return stale(
        'This client agent cannot reach any server',
        `Its tasks keep running. It reports: ${quoted(evidence.reason)}`,
        'Start the servers. If they run, check `client.servers` and port 4647, or open the console on a server.',
      );
    case 'no-region':
      return stale(
        `The region ${shortened(region, MAX_TEXT)} is unreachable`,
        `The agent at ${host} reaches none of its servers. It reports: ${quoted(evidence.reason)}`,
        'Check that the servers of that region run and have joined, and that ports 4647 and 4648 are open between the regions.',
      );
    case 'error':
      return stale(
        'The agent cannot serve the console',
        `Requests to ${host} fail: ${quoted(evidence.reason)}`,
        'Reload the page. If that does not help, read the logs of the agent, and of a proxy in front of it.',
      );
    case 'no-leader':
      return withoutLeader(evidence);
    case 'leader':
      return withLeader(evidence);
  }
}

function countOf({ alive, total, needed, failed }: Quorum): string {
  const more = failed.length > MAX_NAMES ? ` and ${failed.length - MAX_NAMES} more` : '';
  const names = shortened(failed.slice(0, MAX_NAMES).join(', '), MAX_TEXT);
  return `${alive} of ${total} servers ${alive === 1 ? 'is' : 'are'} alive, and ${needed} ${needed === 1 ? 'is' : 'are'} needed. Failed: ${names}${more}.`;
}

const isShort = ({ failed, alive, needed }: Quorum): boolean => failed.length > 0 && alive < needed;

const storageOutage = (trouble: string, isStale: boolean): Outage => ({
  title: 'The storage of a server is failing',
  cause: `It reports: ${quoted(trouble.replace(/^no leader: /, ''))} Tasks keep running, but changes may fail.`,
  remedy: 'Check the disks and the logs of the servers. `steppe doctor` tells more.',
  isStale,
});

function lostQuorum(quorum: Quorum | undefined, trouble: string): Outage {
  // The storage notices it before gossip does, and tells it to every token.
  const cause =
    quorum !== undefined && isShort(quorum)
      ? countOf(quorum)
      : 'A majority of the servers is down, or cannot be reached on port 4649.';
  const empty = isStarting(trouble) ? ' This server has restarted, and has no copy of the state to show.' : '';
  return stale('The region has lost its quorum', `${cause} ${FROZEN}${empty}`, RECOVER);
}

function withoutLeader({ quorum, trouble = '', code }: Evidence & { state: 'no-leader' }): Outage {
  if (code === 'NO_QUORUM' || (quorum !== undefined && isShort(quorum))) return lostQuorum(quorum, trouble);
  if (isStarting(trouble)) {
    const remedy = trouble.includes('bootstrap') ? GATHER : "If this lasts, read the server's log.";
    return stale('The server is starting', `It has no copy of the state yet, and reports: ${quoted(trouble)}`, remedy);
  }
  if (OF_STORAGE.test(trouble)) return storageOutage(trouble, true);
  const title = 'The region has no leader';
  if (quorum === undefined) {
    return stale(
      title,
      `An election takes seconds. If this lasts, a majority of the servers is probably down. ${FROZEN}`,
      'A token with the policy `node { policy = "read" }` shows which servers have failed.',
    );
  }
  if (quorum.total < quorum.expected && quorum.alive <= quorum.expected / 2) {
    return stale(
      title,
      `Only ${quorum.alive} of the ${quorum.expected} expected servers can be found. ${FROZEN}`,
      GATHER,
    );
  }
  return stale(
    title,
    `${quorum.alive} of ${quorum.total} servers appear alive, so they are electing a leader, have only just failed, or cannot use their storage. ${FROZEN}`,
    'If this lasts more than a minute, check that the servers reach etcd (their own uses port 4649), and read their logs.',
  );
}

function withLeader({
  address,
  isReachable,
  quorum,
  trouble = '',
  code,
}: Evidence & { state: 'leader' }): Outage | undefined {
  if (!isReachable) {
    return stale(
      'The leader is unreachable',
      `Requests do not reach the leader at ${shortened(address, MAX_TEXT)}. If it has failed, the other servers elect a new one within seconds. Tasks keep running.`,
      'If this lasts, check that port 4647 is open between the servers.',
    );
  }
  if (code === 'NO_QUORUM') return lostQuorum(quorum, trouble);
  if (OF_STORAGE.test(trouble)) return storageOutage(trouble, false);
  // The etcd member of a stopped server keeps voting for a while.
  if (quorum === undefined || !isShort(quorum)) return undefined;
  return {
    title: 'The region is about to lose its quorum',
    cause: `${countOf(quorum)} Their etcd members keep voting for at most 5 minutes.`,
    remedy: 'Start the failed servers now. Without a quorum, tasks keep running, but nothing is scheduled.',
    isStale: false,
  };
}
