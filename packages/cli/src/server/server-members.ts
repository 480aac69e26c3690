import type { AgentMember, ApiClient } from '@steppe/api';
import { errorMessage } from '@steppe/values';
import { joinHostPort } from '@steppe/values/internal';
import { CLIENT_FLAGS, createCommandClient, defineCommand } from '../shared/command.js';
import { formatColumns } from '../format/columns.js';
import { formatted, OUTPUT_FLAGS } from '../shared/output-formats.js';
import { openUiIfRequested, UI_FLAG } from '../shared/web-ui.js';

/** Leaders by region, and errors for regions whose leader is unknown. */
interface Leaders {
  readonly addresses: ReadonlyMap<string, string>;
  readonly failures: readonly string[];
}

export const serverMembers = defineCommand({
  flags: {
    ...CLIENT_FLAGS,
    ...OUTPUT_FLAGS,
    ...UI_FLAG,
    verbose: { kind: 'bool', usage: 'show all tags' },
    detailed: { kind: 'bool', usage: 'the same as -verbose' },
  },
  takes: '',
  help: 'Lists the servers of the gossip pool as seen by the agent that receives the request.',
  run: async ({ flags, io }) => {
    const client = createCommandClient({ flags, io });
    const members = await fetchMembers(client);
    if (members === undefined) {
      io.writeError("Agent doesn't know about server members\n");
      return 0;
    }
    await openUiIfRequested({ flags, io }, 'servers');
    const leaders = await fetchLeaders(client, members);
    const sorted = members.toSorted((a, b) => (sortKey(a) < sortKey(b) ? -1 : 1));
    const data = sorted.map((member) => ({
      ...member,
      Tags: { ...member.Tags, Leader: `${isLeader(member, leaders)}` },
    }));
    const other = formatted(flags, data);
    if (other !== undefined) {
      io.writeOut(other);
      return 0;
    }
    const isDetailed = flags.verbose === true || flags.detailed === true;
    const rows = isDetailed
      ? detailedRows(sorted, leaders)
      : withRtts(standardRows(sorted, leaders), await fetchRtts(client));
    io.writeOut(`${formatColumns(rows)}\n`);
    if (leaders.failures.length === 0) return 0;
    io.writeError(`\nError determining leaders: ${leaders.failures.join('\n')}\n`);
    return 1;
  },
});

async function fetchMembers(client: ApiClient): Promise<readonly AgentMember[] | undefined> {
  try {
    const reply = await client.get('/v1/agent/members');
    return reply?.Members ?? undefined;
  } catch (error) {
    throw new Error(`Error querying servers: ${errorMessage(error)}`, { cause: error });
  }
}

/** Requests the leader of each region that still has members. */
async function fetchLeaders(client: ApiClient, members: readonly AgentMember[]): Promise<Leaders> {
  const regions = new Set(members.filter(({ Status }) => Status !== 'left').map(({ Tags }) => Tags?.['region'] ?? ''));
  const addresses = new Map<string, string>();
  const failures: string[] = [];
  for (const region of regions) {
    try {
      addresses.set(region, await client.get('/v1/status/leader', { region }));
    } catch (error) {
      failures.push(`Region "${region}": ${errorMessage(error)}`);
    }
  }
  return { addresses, failures };
}

/** Round-trip estimates by member name, formatted; empty if the agent does not provide them. */
async function fetchRtts(client: ApiClient): Promise<ReadonlyMap<string, string>> {
  try {
    const { Members } = await client.get('/v1/agent/gossip');
    return new Map(Members.map(({ Name, RTT }) => [Name, RTT === null ? '-' : `${(RTT / 1e6).toFixed(2)} ms`]));
  } catch {
    // The estimates are optional: only Steppe's servers provide them.
    return new Map();
  }
}

function withRtts(rows: readonly (readonly string[])[], rtts: ReadonlyMap<string, string>) {
  if (rtts.size === 0) return rows;
  return rows.map((row, i) => [...row, i === 0 ? 'RTT' : (rtts.get(row[0] ?? '') ?? '-')]);
}

const isLeader = ({ Addr, Tags }: AgentMember, { addresses }: Leaders): boolean =>
  addresses.get(Tags?.['region'] ?? '') === joinHostPort(Addr ?? '', Tags?.['port'] ?? '');

const sortKey = ({ Name, Tags }: AgentMember): string => [Tags?.['region'], Tags?.['dc'], Name].join('\0');

const standardRows = (members: readonly AgentMember[], leaders: Leaders): readonly (readonly string[])[] => [
  ['Name', 'Address', 'Port', 'Status', 'Leader', 'Raft Version', 'Build', 'Datacenter', 'Region'],
  ...members.map((member) => {
    const { Name, Addr, Port, Status, Tags } = member;
    const tag = (name: string): string => Tags?.[name] ?? '';
    return [
      Name,
      Addr ?? '',
      `${Port}`,
      Status,
      `${isLeader(member, leaders)}`,
      tag('raft_vsn'),
      tag('build'),
      tag('dc'),
      tag('region'),
    ];
  }),
];

function detailedRows(members: readonly AgentMember[], leaders: Leaders): readonly (readonly string[])[] {
  const last = (member: AgentMember | undefined): readonly string[] => {
    if (member === undefined) return ['Protocol', 'Tags'];
    const pairs = Object.entries(member.Tags ?? {}).map((pair) => pair.join('='));
    return [`${member.ProtocolCur ?? ''}`, pairs.toSorted().join(',')];
  };
  return standardRows(members, leaders).map((row, index) => {
    const [protocol = '', tags = ''] = last(index === 0 ? undefined : members[index - 1]);
    return [...row.slice(0, 5), protocol, ...row.slice(5), tags];
  });
}
