// Tests skip themselves when a peer is missing. CI names the peers that it has installed, so that it cannot pass without them.
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { checkEntry } from './test-reports.mjs';

/**
 * Returns a failed entry for each program in `STEPPE_REQUIRED_PEERS` that is not on the path, or that a skipped test did not find.
 * @param entries - of the reports so far
 */
export function missingPeers(entries, { STEPPE_REQUIRED_PEERS = '', PATH = '' }) {
  const reasons = new Set(entries.flatMap((entry) => entry.skipReasons));
  const isOnPath = (peer) => PATH.split(delimiter).some((directory) => existsSync(join(directory, peer)));
  return STEPPE_REQUIRED_PEERS.split(/\s+/)
    .filter((peer) => peer !== '' && (!isOnPath(peer) || reasons.has(`${peer} is not installed`)))
    .map((peer) => checkEntry(`peer ${peer}`, false, 'is in STEPPE_REQUIRED_PEERS, but is not installed'));
}
