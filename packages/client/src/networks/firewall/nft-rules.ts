import { decodeValue, lenient } from '@steppe/domain/decoding/internal';
import * as v from 'valibot';
import { decodeListing, NFT_LIST } from '../nft-listing.js';
import { OTHER, type Condition, type Packet, type Rule, type RuleSet } from './rule-set.js';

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

const ANY = v.optional(v.unknown());
/** Statements and expressions are objects with one key, which names their kind. These are the fields of all kinds. */
const STATEMENT = lenient.map(
  lenient.object({ target: lenient.text, op: lenient.text, left: ANY, right: ANY, key: ANY, data: ANY }),
);
const EXPRESSION = lenient.map(lenient.object({ protocol: lenient.text, field: lenient.text, key: lenient.text }));
const PREFIX = v.object({ prefix: v.object({ addr: v.string(), len: v.number() }) });
const ANONYMOUS_SET = v.object({ set: v.unknown() });

/** @param listing - output of `nft -j list chains` */
export const baseChains = (listing: string, hook: 'forward' | 'input'): readonly BaseChain[] =>
  decodeListing(listing)
    .flatMap(({ chain }) => chain ?? [])
    .filter((chain) => chain.hook === hook && ['ip', 'inet'].includes(chain.family))
    .map(({ family, table, name, policy }) => ({ family, table, name, dropsByDefault: policy === 'drop' }));

/** @param listing - output of `nft -j list table` */
export function nftRuleSet(listing: string, { name, dropsByDefault }: BaseChain): RuleSet {
  const objects = decodeListing(listing);
  const sets = new Map(objects.flatMap(({ set, map }) => set ?? map ?? []).map((set) => [`@${set.name}`, set.elem]));
  const chains = new Map(objects.flatMap(({ chain }) => chain ?? []).map((chain) => [chain.name, [] as Rule[]]));
  for (const { rule } of objects) if (rule !== undefined) chains.get(rule.chain)?.push(...rulesOf(rule.expr, sets));
  return { entry: name, dropsByDefault, chains };
}

type Sets = ReadonlyMap<string, readonly unknown[]>;

/** A verdict map becomes one rule for each of its entries. */
function rulesOf(statements: readonly unknown[], sets: Sets, given: readonly Condition[] = []): readonly Rule[] {
  const conditions = [...given];
  for (const [kind, body] of statements.flatMap((statement) => Object.entries(decodeValue(STATEMENT, statement)))) {
    const verdict = VERDICTS.get(kind);
    if (verdict !== undefined) return [{ conditions, verdict, target: body.target }];
    if (kind === 'vmap') {
      return elementsOf(body.data, sets).flatMap((entry) => {
        const [key, action] = decodeValue(NFT_LIST, entry);
        return rulesOf([action], sets, [...conditions, ...conditionsOf(body.key, '==', [key])]);
      });
    }
    if (kind === 'match') {
      conditions.push(...conditionsOf(body.left, body.op, elementsOf(body.right, sets)));
    } else if (!WITHOUT_EFFECT.has(kind)) conditions.push(OTHER);
  }
  return [];
}

/** Empty for a condition that holds for all IPv4 packets. */
function conditionsOf(left: unknown, operator: string, elements: readonly unknown[]): readonly Condition[] {
  const [expression] = Object.entries(decodeValue(EXPRESSION, left));
  if (expression === undefined) return [OTHER];
  const [kind, subject] = expression;
  const name = kind === 'payload' ? `${subject.protocol} ${subject.field}` : `${kind} ${subject.key}`;
  if (!['==', '!=', 'in'].includes(operator)) return [OTHER];
  const isNegated = operator === '!=';
  const values = elements.map((element) =>
    v.is(PREFIX, element) ? `${element.prefix.addr}/${element.prefix.len}` : String(element),
  );
  if (name === 'meta nfproto') return values.includes('ipv4') === isNegated ? [OTHER] : [];
  const field = FIELDS.get(name);
  return [field === undefined ? OTHER : { field, values, isNegated }];
}

function elementsOf(value: unknown, sets: Sets): readonly unknown[] {
  const named = typeof value === 'string' ? sets.get(value) : undefined;
  return named ?? decodeValue(NFT_LIST, v.is(ANONYMOUS_SET, value) ? value.set : value);
}
