import {
  blockedPaths,
  isDeliberate,
  namesInterface,
  OTHER,
  type Condition,
  type Packet,
  type Rule,
  type RuleSet,
  type Step,
  type Traffic,
} from './rule-set.js';

const FIELDS = new Map<string, keyof Packet>([
  ['-i', 'in'],
  ['-o', 'out'],
  ['-s', 'source'],
  ['-d', 'destination'],
  ['-p', 'protocol'],
  ['--ctstate', 'state'],
  ['--state', 'state'],
]);
/** Modules that have no condition besides those of {@link FIELDS} unless they are given further options. */
const PLAIN_MODULES = new Set(['comment', 'conntrack', 'state', 'tcp', 'udp']);
const VERDICTS = new Map<string, Rule['verdict']>([
  ['ACCEPT', 'accept'],
  ['DROP', 'block'],
  ['REJECT', 'block'],
  ['RETURN', 'return'],
]);
/** Chains that only forwarded packets reach. A rule in another one might also open the node's own ports. */
const FORWARD_CHAINS = new Set(['FORWARD', 'DOCKER-USER']);

export interface IptablesPlan {
  /** Commands for `iptables-restore`; empty if nothing has to change. */
  readonly commands: readonly string[];
  /** The chains that they add rules to. */
  readonly opened: readonly string[];
  /** Chains with a rule that singles out the traffic. The operator wants that, or must change it. */
  readonly blocking: readonly string[];
}

/**
 * Accepts the traffic of a bridge directly before the catch-all rule or policy that blocks it, so that more specific
 * rules still apply to groups.
 * @param listing - output of `iptables -S`
 * @param isOfEngine - whether to leave the bridge to an engine that has rules for it
 */
export function planIptables(listing: string, bridge: string, traffic: Traffic, isOfEngine = false): IptablesPlan {
  const comment = `steppe:${bridge}`;
  const lines = listing.split('\n');
  const own = lines.filter((line) => wordsOf(line).includes(comment));
  const foreign = parse(lines.filter((line) => !own.includes(line)));
  if (isOfEngine && namesInterface(foreign, bridge)) return { commands: [], opened: [], blocking: [] };
  const blocked = blockedPaths(parse(lines), [...traffic.fromGroups, ...traffic.toGroups]);
  const blocking = [...new Set(blocked.filter(isDeliberate).map((path) => path.at(-1)?.chain ?? ''))];
  if (blocked.every(isDeliberate)) return { commands: [], opened: [], blocking };
  const wanted = [
    [traffic.fromGroups, `-i ${bridge}`],
    [traffic.toGroups, `-o ${bridge} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT`],
  ] as const;
  const insertions = wanted
    .flatMap(([packets, match]) => {
      const [earliest] = blockedPaths(foreign, packets)
        .filter((path) => !isDeliberate(path))
        .toSorted(comparePaths);
      const place = earliest?.findLast(({ chain }) => FORWARD_CHAINS.has(chain));
      return place === undefined ? [] : [{ ...place, match }];
    })
    // An insertion moves the rules after it.
    .toSorted((a, b) => b.index - a.index);
  return {
    commands: [
      ...own.map((line) => line.replace('-A', '-D')),
      ...insertions.map(
        ({ chain, index, match }) => `-I ${chain} ${index + 1} ${match} -m comment --comment ${comment} -j ACCEPT`,
      ),
    ],
    opened: [...new Set(insertions.map(({ chain }) => chain))],
    blocking,
  };
}

const comparePaths = (a: readonly Step[], b: readonly Step[]): number =>
  a.map(({ index }, depth) => index - (b[depth]?.index ?? index)).find((difference) => difference !== 0) ?? 0;

const wordsOf = (line: string): readonly string[] =>
  Array.from(line.matchAll(/"((?:[^"\\]|\\.)*)"|\S+/g), ([word, quoted]) => quoted ?? word);

function parse(lines: readonly string[]): RuleSet {
  const chains = new Map<string, Rule[]>();
  for (const [command, chain = '', ...words] of lines.map(wordsOf)) {
    if (command === '-P' || command === '-N') chains.set(chain, []);
    else if (command === '-A') chains.get(chain)?.push(ruleOf(words));
  }
  return { entry: 'FORWARD', dropsByDefault: lines.includes('-P FORWARD DROP'), chains };
}

function ruleOf(words: readonly string[]): Rule {
  const conditions: Condition[] = [];
  for (let at = 0; at < words.length; at += 2) {
    const isNegated = words[at] === '!';
    if (isNegated) at += 1;
    const [option = '', value = ''] = words.slice(at, at + 2);
    // Targets such as LOG are like empty chains.
    if (option === '-j') return { conditions, verdict: VERDICTS.get(value) ?? 'jump', target: value };
    if (option === '-g') return { conditions, verdict: 'goto', target: value };
    const field = FIELDS.get(option);
    if (field !== undefined) {
      const values = field === 'state' ? value.toLowerCase().split(',') : [value.replace(/\+$/, '*')];
      conditions.push({ field, values, isNegated });
    } else if (option !== '--comment' && !(option === '-m' && PLAIN_MODULES.has(value))) {
      return { conditions: [...conditions, OTHER], verdict: 'continue' };
    }
  }
  return { conditions, verdict: 'continue' };
}
