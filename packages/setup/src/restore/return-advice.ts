import { shellWord } from '@steppe/command-line';
import { tryDecodeJson } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import type { Administration } from '../cluster/administration.js';
import { callAgent, printable } from '../cluster/agent-api.js';
import { fetchJoinStatus } from '../cluster/join-status.js';

const MAX_NODES = 20;
const NODES = v.array(v.object({ ID: v.string(), Name: v.string() }));
type Client = v.InferOutput<typeof NODES>[number];

const GENERAL = `the region's other machines to bring them back.
Stop old servers first, if any still run. Changes since the backup are lost, so repeat evictions and deletions of tokens.`;

interface RestoreContext {
  readonly serverName: string;
  /** Whether the restore runs on behalf of `steppe machine add`. */
  readonly isRemote: boolean;
}

/** Describes what the operator must do after a restore. The text is printed after the commands that add machines. */
export async function returnAdvice(
  administration: Administration,
  { serverName, isRemote }: RestoreContext,
): Promise<string> {
  const { api, token } = administration;
  const query = new URLSearchParams({ filter: 'Status != "down"', per_page: `${MAX_NODES}` });
  const reply = await callAgent(api, `/v1/nodes?${query.toString()}`, { token }).catch(() => undefined);
  const nodes = tryDecodeJson(NODES, reply?.body ?? '');
  const statuses = await Promise.all((nodes ?? []).map(({ ID }) => fetchJoinStatus(api, ID)));
  const absent = (nodes ?? []).filter((_, at) => statuses[at]?.problem !== '');
  const isComplete = nodes !== undefined && reply?.headers?.['x-nomad-nexttoken'] === undefined;
  const general = `\n${isRemote ? 'Run `steppe machine add` for' : 'Run the same commands on'} ${GENERAL}`;
  if (isComplete && absent.length === 0) return general;
  return `${general}\n${clientSteps(absent, isComplete, { serverName })}`;
}

/**
 * Describes what to do about the clients that have not reconnected. The servers wait for all of them, because they
 * cannot tell a lost client from one that does not know their new address yet.
 */
export function clientSteps(
  absent: readonly Client[],
  isComplete: boolean,
  { serverName }: Pick<RestoreContext, 'serverName'>,
): string {
  const names = absent.map(({ Name }) => printable(Name));
  // A command uses the ID if the name is ambiguous or looks like a flag, which is possible because nodes name
  // themselves.
  const removals = absent.map(({ ID }, at) => {
    const name = names[at] ?? '';
    // The new machine often has the name of the one that it replaces, so the old one is removed by its ID.
    const isUnambiguous =
      isComplete && name !== serverName && /^\w[\w.-]*$/.test(name) && names.indexOf(name) === names.lastIndexOf(name);
    return `steppe machine remove ${isUnambiguous ? name : shellWord(printable(ID))}`;
  });
  const others = isComplete ? [] : ['steppe machine remove ID, for others that `steppe node status` lists'];
  return `
${names.length > 0 ? `These clients have not connected yet: ${names.join(', ')}.` : 'Some clients may not have connected yet.'}
For 5 minutes (failover_heartbeat_ttl) they count as ready, and requests for their instances may hang. Then their tasks are replaced.
  - If a machine still exists, let it join again. It keeps its volumes, and its tasks if it is back in time.
  - If it is lost for good, remove it, which replaces its tasks, and restores its volumes from their scheduled backups:
${[...removals, ...others].map((command) => `      ${command}`).join('\n')}`;
}
