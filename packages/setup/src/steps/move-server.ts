import { sleep } from '@steppe/runtime';
import { join } from 'node:path';
import { fetchJoinStatus } from '../cluster/join-status.js';
import { findQuorumProblem, ONLY_TWO } from '../cluster/quorum.js';
import { parseServers } from '../connection/saved-connection.js';
import type { Problem } from '../errors.js';
import { readIfPresent } from '../machine/files.js';
import type { SetupHost } from '../machine/setup-host.js';
import { parseEndpoint, type Endpoint } from '../plan/endpoint.js';
import { isWildcard, type Settings } from '../plan/settings.js';
import { readAgentData } from './agent-data.js';
import { answerIn, serverApi } from './contact-region.js';
import { ownApi, type Installation } from './installation.js';
import { findAgentProblem } from './start-agent.js';

/**
 * How long to wait for the other servers to drop the old address. Without a leader, nobody can confirm that. But after
 * the shorter time they suspect the server, and only its old address could refute the suspicion.
 */
const WAIT_MS = { withLeader: 60_000, withoutLeader: 20_000 };
const POLL_MS = 500;

const knownUrls = ({ layout }: Installation): readonly string[] =>
  parseServers(readIfPresent(join(layout.dataDir, 'server-urls')) ?? '');

/**
 * Lists the other servers if the moved server would still answer their gossip probes at its old address. They would
 * then never accept the new address, so it must stay stopped until they have dropped the old one.
 */
export function findPeersToAwait(server: Installation, to: Settings): readonly Endpoint[] {
  const { layout, settings: from } = server;
  const stillAnswers = isWildcard(to.bind) || to.bind === from.bind || to.bind === from.address;
  if (layout.role !== 'server' || from.address === to.address || !stillAnswers) return [];
  return knownUrls(server)
    .flatMap((url) => parseEndpoint(url) ?? [])
    .filter(({ host, port }) => host !== from.address || port !== from.httpPort);
}

/**
 * Checks that the region can spare a working server during its move. A server that does not work may always move,
 * because the move may fix it.
 */
export async function checkMove(server: Installation, host: SetupHost): Promise<readonly Problem[]> {
  if ((await findAgentProblem(server, undefined, host)) !== undefined) return [];
  const known = { urls: knownUrls(server), members: readAgentData(server.layout, host).etcdMembers };
  const problem = await findQuorumProblem(ownApi(server), server.settings, known);
  if (problem === ONLY_TWO) host.warn(`The region has no leader during the move, because ${ONLY_TWO}.`);
  if (problem === undefined || problem === ONLY_TWO) return [];
  return [
    {
      cause: `The server must stop for a new address, and the region cannot spare it: ${problem}.`,
      remedy: 'Repeat this command when the other servers are healthy. To accept an outage, stop this one first.',
    },
  ];
}

/** Waits, for a bounded time, until the leader no longer lists the stopped server. */
export async function awaitAddressRelease(
  server: Installation,
  peers: readonly Endpoint[],
  host: SetupHost,
): Promise<void> {
  const { address, serfPort } = server.settings;
  host.print(`Waiting until the other servers have given up the address ${address} ...`);
  const startedMs = host.clock.monotonic();
  const ask = async (peer: Endpoint): Promise<boolean> => {
    const status = answerIn(await fetchJoinStatus(serverApi(server, peer), undefined));
    if (status === undefined) throw new Error('no leader has answered');
    return status.servers.some(({ gossip }) => gossip.host === address && gossip.port === serfPort);
  };
  for (;;) {
    const isListed = await Promise.any(peers.map(ask)).catch(() => undefined);
    const limitMs = isListed === undefined ? WAIT_MS.withoutLeader : WAIT_MS.withLeader;
    if (isListed === false || host.clock.monotonic() - startedMs > limitMs) return;
    await sleep(host.clock, POLL_MS);
  }
}
