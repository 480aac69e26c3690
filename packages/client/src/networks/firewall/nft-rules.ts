import type { Condition, Packet, Rule, RuleSet } from './rule-set.js';
import { OTHER } from './rule-set.js';

/** A base chain for IPv4. */
export interface BaseChain {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly dropsByDefault: boolean;
}

const FIELDS = new Map<string, keyof Packet>([
  ['meta iif', 'in'],
  ['meta iifname', 'in'],
  ['meta oif', 'out'],
  ['meta oifname', 'out'],
  ['ip saddr', 'source'],
  ['ip daddr', 'destination'],
  ['ip protocol', 'protocol'],
  ['meta l4proto', 'protocol'],
  ['ct state', 'state'],
  ['ct status', 'state'],
]);
const VERDICTS = new Map<string, Rule['verdict']>([
  ['accept', 'accept'],
  ['drop', 'block'],
  ['reject', 'block'],
  ['return', 'return'],
  ['jump', 'jump'],
  ['goto', 'goto'],
]);
const WITHOUT_EFFECT = new Set(['counter', 'log', 'mangle', 'flow']);

/** @param listing - output of `nft -j list chains` */
export const baseChains = (listing: string, hook: 'forward' | 'input'): readonly BaseChain[] =>
  objectsOf(listing, 'chain')
    .filter((chain) => at(chain, 'hook') === hook && ['ip', 'inet'].includes(textAt(chain, 'family')))
    .map((chain) => ({
      family: textAt(chain, 'family'),
      table: textAt(chain, 'table'),
      name: textAt(chain, 'name'),
      dropsByDefault: at(chain, 'policy') === 'drop',
    }));

/** @param listing - output of `nft -j list table` */
export function nftRuleSet(listing: string, { name, dropsByDefault }: BaseChain): RuleSet {
  const named = [...objectsOf(listing, 'set'), ...objectsOf(listing, 'map')];
  const sets = new Map(named.map((set) => [`@${textAt(set, 'name')}`, listOf(at(set, 'elem'))]));
  const chains = new Map(objectsOf(listing, 'chain').map((chain) => [textAt(chain, 'name'), [] as Rule[]]));
  for (const rule of objectsOf(listing, 'rule')) {
    chains.get(textAt(rule, 'chain'))?.push(...rulesOf(listOf(at(rule, 'expr')), sets));
  }
  return { entry: name, dropsByDefault, chains };
}

type Sets = ReadonlyMap<string, readonly unknown[]>;

/** A verdict map becomes one rule for each of its entries. */
function rulesOf(statements: readonly unknown[], sets: Sets, given: readonly Condition[] = []): readonly Rule[] {
  const conditions = [...given];
  for (const statement of statements) {
    const [kind = ''] = Object.keys(statement ?? {});
    const body = at(statement, kind);
    const verdict = VERDICTS.get(kind);
    if (verdict !== undefined) return [{ conditions, verdict, target: textAt(body, 'target') }];
    if (kind === 'vmap') {
      return elementsOf(at(body, 'data'), sets).flatMap((entry) => {
        const [key, action] = listOf(entry);
        return rulesOf([action], sets, [...conditions, ...conditionsOf(at(body, 'key'), '==', [key])]);
      });
    }
    if (kind === 'match') {
      conditions.push(...conditionsOf(at(body, 'left'), textAt(body, 'op'), elementsOf(at(body, 'right'), sets)));
    } else if (!WITHOUT_EFFECT.has(kind)) conditions.push(OTHER);
  }
  return [];
}

/** Empty for a condition that holds for all IPv4 packets. */
function conditionsOf(left: unknown, operator: string, elements: readonly unknown[]): readonly Condition[] {
  const [kind = ''] = Object.keys(left ?? {});
  const subject = at(left, kind);
  const name =
    kind === 'payload'
      ? `${textAt(subject, 'protocol')} ${textAt(subject, 'field')}`
      : `${kind} ${textAt(subject, 'key')}`;
  if (!['==', '!=', 'in'].includes(operator)) return [OTHER];
  const isNegated = operator === '!=';
  const values = elements.map((element) => {
    const prefix = at(element, 'prefix');
    return prefix === undefined ? String(element) : `${textAt(prefix, 'addr')}/${Number(at(prefix, 'len'))}`;
  });
  if (name === 'meta nfproto') return values.includes('ipv4') === isNegated ? [OTHER] : [];
  const field = FIELDS.get(name);
  return [field === undefined ? OTHER : { field, values, isNegated }];
}

function elementsOf(value: unknown, sets: Sets): readonly unknown[] {
  return (typeof value === 'string' ? sets.get(value) : undefined) ?? listOf(at(value, 'set') ?? value);
}

const objectsOf = (listing: string, kind: string): readonly unknown[] =>
  listOf(at(JSON.parse(listing), 'nftables')).flatMap((object) => at(object, kind) ?? []);

const at = (value: unknown, key: string): unknown =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, key) ? Reflect.get(value, key) : undefined;

function textAt(value: unknown, key: string): string {
  const found = at(value, key);
  return typeof found === 'string' ? found : '';
}

const listOf = (value: unknown): readonly unknown[] =>
  Array.isArray(value) ? value : value === undefined ? [] : [value];
