import { UnexpectedResponse, type ApiClient, type NodeListStub } from '@steppe/api';
import { tryDecodeValue } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { appError } from '../errors.js';
import type { Terms } from '../terms.js';

const MAX_NAMED = 3;
const DEV_AGENT = v.object({ config: v.object({ DevMode: v.literal(true) }) });

type Warn = (text: string) => void;

export interface Targets {
  readonly isolation: string;
  /** The ready nodes that have this isolation; none if the token may not list nodes. */
  readonly nodes: readonly NodeListStub[];
}

/** Without a choice of the user, only a development agent runs a service outside of the sandbox. */
export async function findTargets(
  client: ApiClient,
  chosen: string | undefined,
  { setting }: Terms,
  warn: Warn,
): Promise<Targets> {
  const isolation = chosen ?? 'sandbox';
  const all = await client.get('/v1/nodes', {}).catch((error: unknown) => {
    if (error instanceof UnexpectedResponse && error.status === 403) return undefined;
    throw error;
  });
  if (all === undefined) return { isolation, nodes: [] };
  const ready = all.filter((node) => node.Status === 'ready' && node.SchedulingEligibility === 'eligible');
  if (ready.length === 0)
    throw appError('APP_REFUSED', 'The region has no node that is ready and eligible; see `steppe node status`.');
  const having = (mode: string): readonly NodeListStub[] =>
    ready.filter(({ Drivers }) => Drivers['node']?.Attributes?.['driver.node.isolation']?.split(',').includes(mode));
  if (having(isolation).length > 0) return { isolation, nodes: having(isolation) };
  if (isolation !== 'sandbox')
    throw appError(
      'APP_REFUSED',
      `No node allows the isolation "${isolation}"; use ${setting('isolation', 'sandbox')}.`,
    );
  const nodes = having('process');
  const self = await client.get('/v1/agent/self', {}).catch(() => undefined);
  if (chosen === undefined && nodes.length > 0 && tryDecodeValue(DEV_AGENT, self) !== undefined) {
    warn('this development agent has no sandbox, so the service runs as its user, without isolation');
    return { isolation: 'process', nodes };
  }
  const advice =
    nodes.length > 0
      ? [` With ${setting('isolation', 'process')}, the service runs as the agent's user, without isolation.`]
      : [];
  throw appError(
    'APP_REFUSED',
    `No node has the sandbox of the node driver. ${[...causesOf(ready), ...advice].join('')}`,
  );
}

/** One sentence for each cause, with the first nodes that have it. */
function causesOf(nodes: readonly NodeListStub[]): readonly string[] {
  const byCause = new Map<string, string[]>();
  for (const node of nodes) {
    const cause = whyNoSandbox(node);
    byCause.set(cause, [...(byCause.get(cause) ?? []).slice(0, MAX_NAMED - 1), node.Name]);
  }
  return Array.from(byCause, ([cause, names], at) => `${at === 0 ? '' : ' '}On ${names.join(', ')}: ${cause}.`);
}

export function whyNoSandbox({ Drivers }: NodeListStub): string {
  const driver = Drivers['node'];
  if (driver === undefined) {
    return 'the driver is switched off. Remove "node" from the client option driver.denylist, or add it to driver.allowlist; set allowed_isolation = ["sandbox"] in the config of plugin "node"; and restart the agent';
  }
  if (!driver.Detected) return driver.HealthDescription;
  return 'the sandbox needs Linux, cgroups, a Steppe agent that runs as root, and a place in allowed_isolation of plugin "node"';
}
