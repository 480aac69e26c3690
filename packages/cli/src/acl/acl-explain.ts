import { CheckBatch, explain, parseCheck, type Explanation, type RuleReference } from '@steppe/acl';
import type { ACLExplanation, ACLRuleReference } from '@steppe/api';
import { encodeJson, type FlagTable, type FlagValues } from '@steppe/values';
import { decodeTextStream, withErrorPrefix } from '@steppe/values/internal';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type { CliIo } from '../shared/cli-io.js';
import { CLIENT_FLAGS, createCommandClient, defineCommand, UsageError } from '../shared/command.js';
import { readText } from '../shared/read-input.js';

const FLAGS = {
  ...CLIENT_FLAGS,
  accessor: { kind: 'string', value: 'accessor id', usage: 'explain for the token with this accessor' },
  role: { kind: 'string', value: 'role id or name', usage: 'explain for the role with this ID or name' },
  policy: { kind: 'strings', value: 'file', usage: 'explain for this policy file, without an agent; may be repeated' },
  method: { kind: 'string', usage: 'with -path: method of the request; default GET' },
  path: { kind: 'string', usage: 'path of the request to explain' },
  batch: { kind: 'bool', usage: 'read checks as lines of JSON from standard input, without an agent' },
  json: { kind: 'bool', usage: 'print as JSON' },
} as const satisfies FlagTable;
type Flags = FlagValues<typeof FLAGS>;

type ExplainedCheck = ACLExplanation['Checks'][number];

/** Not in Nomad: explains why an operation is allowed or denied. */
export const aclExplain = defineCommand({
  flags: FLAGS,
  takes: '[<check> [<argument>...]]',
  help: 'Explains why a token, a role or policies allow or deny an operation: which rule decides, and what would change the result. Exits with 2 if it is denied.',
  run: async ({ flags, args, io }) => {
    if (flags.batch === true) {
      if (args.length > 0) throw new UsageError('-batch takes no arguments');
      await answerBatch(io);
      return 0;
    }
    const [check, ...values] = args;
    if ((check === undefined) === (flags.path === undefined)) {
      throw new UsageError('Either a check, such as AgentRead, or -path must be given');
    }
    // Only an agent knows the resources that its extensions add.
    const answer =
      flags.policy === undefined || check === undefined || check === 'ResourceOp'
        ? await askAgent(flags, args, io)
        : await explainFiles(flags.policy, [check, ...values], io);
    io.writeOut(flags.json === true ? encodeJson(answer, { pretty: true }) : sentences(answer));
    return answer.Allowed ? 0 : 2;
  },
});

/** Number of results that are written before waiting for the reader. */
const BATCH_LINES = 1_000;

/** Writes one line of results for each line of input, in order. */
async function answerBatch(io: CliIo): Promise<void> {
  const batch = new CheckBatch();
  let written = 0;
  for await (const line of createInterface({
    input: Readable.from(decodeTextStream(io.input())),
    crlfDelay: Number.POSITIVE_INFINITY,
  })) {
    if (line.trim() === '') continue;
    io.writeOut(`${JSON.stringify(batch.answer(line))}\n`);
    written += 1;
    if (written % BATCH_LINES === 0) await io.written();
  }
}

async function askAgent(flags: Flags, args: readonly string[], io: CliIo): Promise<ACLExplanation> {
  const [check, ...values] = args;
  const policies = await Promise.all((flags.policy ?? []).map((path) => readText(path, io)));
  const body = {
    ...(flags.accessor === undefined ? {} : { Token: flags.accessor }),
    ...(flags.role === undefined ? {} : { Role: flags.role }),
    ...(policies.length === 0 ? {} : { Policies: policies }),
    ...(check === undefined
      ? { Method: flags.method ?? 'GET', Path: flags.path ?? '' }
      : { Check: check, Args: values }),
  };
  return await withErrorPrefix('Error explaining: ', () =>
    createCommandClient({ flags, io }).put('/v1/acl/explain', {}, body),
  );
}

async function explainFiles(
  paths: readonly string[],
  [name, ...args]: readonly [string, ...string[]],
  io: CliIo,
): Promise<ACLExplanation> {
  const policies = await Promise.all(paths.map(async (path) => ({ name: path, rules: await readText(path, io) })));
  const { check, ...values } = parseCheck(name, args);
  const answer = explain(policies, parseCheck(name, args));
  return { Allowed: answer.allowed, AlsoChecks: null, Checks: [encode(check, values, answer)] };
}

function encode(check: string, args: Readonly<Record<string, unknown>>, answer: Explanation): ExplainedCheck {
  const reference = ({ policy, line, column, block }: RuleReference): ACLRuleReference => ({
    Policy: policy,
    Line: line,
    Column: column,
    Block: block,
  });
  return {
    Check: check,
    Arguments: args,
    Allowed: answer.allowed,
    Reason: answer.reason,
    DecidedBy: answer.decidedBy.map(reference),
    Missing: answer.missing ?? null,
    Grant: answer.grant ?? null,
    Hides: answer.hides.map(reference),
    Obstacles: answer.obstacles.map(reference),
  };
}

function sentences({ Allowed, AlsoChecks, Checks }: ACLExplanation): string {
  const depends = Allowed && typeof AlsoChecks === 'string';
  if (Checks.length === 0 && !depends) return 'allowed: no permission required\n';
  const result = depends ? `allowed, if this is: ${AlsoChecks}` : Allowed ? 'allowed' : 'denied';
  return [result, ...Checks.flatMap(checkLines), ''].join('\n');
}

function checkLines(check: ExplainedCheck): readonly string[] {
  const place = ({ Policy, Line, Column, Block }: ACLRuleReference): string => `${Policy}:${Line}:${Column} ${Block}`;
  const args = Object.values(check.Arguments).filter((value) => value !== undefined);
  return [
    '',
    `${checkText(check.Check, args)}: ${check.Allowed ? 'yes' : 'no'}, ${check.Reason}`,
    ...check.DecidedBy.map((rule) => `  decided by ${place(rule)}`),
    ...(check.Missing === null ? [] : [`  missing: ${check.Missing}`]),
    ...check.Obstacles.map((rule) => `  must be removed first: ${place(rule)}`),
    ...(check.Grant === null
      ? []
      : ['  would be granted by:', ...check.Grant.split('\n').map((line) => `    ${line}`)]),
    ...check.Hides.map((rule) => `  this would override ${place(rule)}`),
  ];
}

/** Text of a check: `AgentRead`, or `NsOp(web, submit-job)`. */
function checkText(check: string, args: readonly unknown[]): string {
  if (args.length === 0) return check;
  return `${check}(${args.map((value) => (typeof value === 'string' ? value : JSON.stringify(value))).join(', ')})`;
}
