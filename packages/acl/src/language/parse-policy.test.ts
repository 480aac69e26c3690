import { describe, expect, test } from '@jest/globals';
import { isSteppeError } from '@steppe/values';
import { parsePolicy } from './parse-policy.js';
import type { PolicyRules } from './policy-rules.js';

function failure(text: string, isStrict: boolean): string {
  try {
    parsePolicy(text, { isStrict });
  } catch (error) {
    if (isSteppeError(error, 'ACL_POLICY_INVALID')) return error.message;
    throw error;
  }
  return 'ok';
}

const strict = (text: string): string => failure(text, true);
const lenient = (text: string): string => failure(text, false);
const parse = (text: string): PolicyRules => parsePolicy(text);

const LEVELS = '"deny", "read", "write", "scale"';
const badPolicy = (what: string, valid = LEVELS): string => `Invalid ${what}: the policy must be one of ${valid}`;
const badCapability = (what: string): unknown =>
  expect.stringContaining(`Invalid ${what}: a capability must be one of "`);
const badName = (kind: string, name: string, marks = 'dashes'): string =>
  `Invalid ${kind} name '${name}': a name has 1 to 128 letters, digits, ${marks} and asterisks`;

const variablesAt = (path: string): string => `{"namespace":{"a":{"policy":"read","variables":{${path}}}}}`;

describe('parsing policies', () => {
  const long = 'n'.repeat(129);
  test.each([
    ['', 'ok'],
    [
      'hello world',
      "Failed to parse ACL Policy: At 1:13: key 'hello world' expected start of object ('{') or assignment ('=')",
    ],
    ['{}', 'Invalid policy: {}'],
    ['foo = "bar"', 'Invalid policy: foo = "bar"'],
    ['namespace { policy = "read" }', badName('namespace', '')],
    ['namespace "a_b" { policy = "read" }', badName('namespace', 'a_b')],
    [`namespace "${long.slice(1)}" { policy = "read" }`, 'ok'],
    [`namespace "${long}" { policy = "read" }`, badName('namespace', long)],
    ['namespace "a" "b" { policy = "read" }', 'Invalid or duplicate policy keys: b', 'ok'],
    ['namespace "a" { policy = "list" }', badPolicy("namespace policy 'list' for 'a'")],
    ['namespace "a" { capabilities = ["deny", "foo"] }', badCapability("namespace capability 'foo' for 'a'")],
    ['namespace "a" { }', 'ok'],
    ['namespace "a" { policy = "read" foo = "bar" }', 'ok'],
    ['namespace.default.policy = "read"', 'Invalid policy: namespace.default.policy = "read"'],
    ['namespace "a" { policy = "read" }\nfoo = "bar"', 'Invalid or duplicate policy keys: foo', 'ok'],
    [
      'namesapce "a" { policy = "read" }\nagent { policy="read" }',
      'Invalid or duplicate policy keys: a, namesapce',
      'ok',
    ],
    [
      'namespace "a" { policy = "read" }\nNAMESPACE "b" { policy = "read" }',
      'Invalid or duplicate policy keys: NAMESPACE',
      'ok',
    ],
    ['agent {policy="read"}\nagent {policy="write"}', 'Invalid or duplicate policy keys: agent', 'ok'],
    [
      'operator {capabilities=["snapshot-save"]}\noperator {capabilities=["license-read"]}',
      'Invalid or duplicate policy keys: operator',
      'ok',
    ],
    [
      'foo=1 agent { policy="bad" } namespace "a" { policy = "read" }',
      'Invalid or duplicate policy keys: foo',
      badPolicy("agent policy 'bad'"),
    ],
    ['agent { }', badPolicy("agent policy ''")],
    ['agent { policy = "Read" }', badPolicy("agent policy 'Read'")],
    ['agent "x" { policy = "read" }', 'Invalid or duplicate policy keys: x', badPolicy("agent policy ''")],
    ['AGENT { POLICY = "read" }', 'ok'],
    ['agent { policy = <<X\nread\nX\n}', badPolicy("agent policy 'read\n'")],
    ['agent { policy = "read" }, node { policy = "read" }', 'ok'],
    ['plugin { policy = "list" }', 'ok'],
    ['plugin { policy = "scale" }', badPolicy("plugin policy 'scale'", '"deny", "read", "write", "list"')],
    ['operator { }', 'ok'],
    ['quota { }', badPolicy("quota policy ''")],
    ['node_pool { policy = "write" }', badName('node pool', '', 'dashes, underscores')],
    ['node_pool "x" { policy = "list" }', badPolicy("node pool policy 'list' for 'x'")],
    ['host_volume "volume has a space" { policy = "read" }', badName('host volume', 'volume has a space')],
    ['namespace "a" { variables { } }', 'Invalid variable policy: no variable paths in namespace a'],
    [
      'namespace "a" { variables { path "/x" { capabilities = ["read"] } } }',
      'Invalid variable path "/x" in namespace a: cannot start with a leading \'/\'`',
    ],
    ['namespace "a" { variables { path "x" { capabilities = ["read","deny"] } } }', 'ok'],
    ['namespace "a" { variables { path "x" { policy = "read" } } }', 'ok'],
    [
      'namespace "a" { variables { path {} } }',
      'Failed to parse ACL Policy: invalid acl policy: runtime error: index out of range [0] with length 0',
    ],
    ['{"agent":{"policy":"read"},"foo":{"bar":1}}', 'Invalid or duplicate policy keys: foo', 'ok'],
    ['{"agent":{"policy":"read"}', 'ok'],
    ['{"namespace":{"default":{"policy":"read"},"other":{"policy":"write"}}}', 'ok'],
    ['{"namespace":{"policy":"read"}}', badName('namespace', '')],
    ['{"operator":[{"policy":"write"}]', 'ok'],
    [
      '{"operator":[{"policy":"write"}',
      'Failed to parse ACL Policy: At 1:32: unexpected token while parsing list: EOF',
      'ok',
    ],
    ['{"namespace":{"dev":[{"policy":"read"}]}}', badName('namespace', ''), 'ok'],
    [
      '{"node_pool":[{"a":{"policy":"read"},"b":[{"policy":"read"}]}]}',
      badName('node pool', '', 'dashes, underscores'),
      'ok',
    ],
    [variablesAt('"path":{"x":[{"capabilities":["read"]}]}'), 'ok'],
    [variablesAt('"path":[{"x":[{"capabilities":["read"]}]}]'), 'Invalid missing variable path in namespace a', 'ok'],
    ['{"namespace":{"dev":{"policy":"read"}}}', 'ok'],
  ])('%j', (text, inStrict, inLenient = inStrict) => {
    expect(strict(text)).toEqual(inStrict);
    expect(lenient(text)).toEqual(inLenient);
  });

  test('repeated blocks, labels and attributes', () => {
    expect(parse('namespace "a" "b" { policy = "read" }').namespaces).toMatchObject([{ name: 'a', policy: '' }]);
    expect(parse('namespace "a" { policy="deny"\n policy="read" }').namespaces[0]?.policy).toBe('read');
    const lists = parse('namespace "a" { capabilities=["deny"]\n capabilities=["read-job"] }');
    expect(lists.namespaces[0]?.capabilities).toEqual(['deny', 'read-job']);
    const misspelt = parse('namesapce "a" { policy = "read" }\nagent { policy="read" }');
    expect([misspelt.namespaces, misspelt.agent?.policy]).toEqual([[], 'read']);
    const cases = parse('namespace "a" { policy = "read" }\nNAMESPACE "b" { policy = "read" }');
    expect(cases.namespaces.map(({ name }) => name)).toEqual(['a', 'b']);
    expect(parse('agent {policy="read"}\nagent {policy="write"}').agent?.policy).toBe('write');
    const operator = parse('operator {capabilities=["snapshot-save"]}\noperator {capabilities=["license-read"]}');
    expect(operator.operator?.capabilities).toEqual(['snapshot-save', 'license-read']);
  });

  test('shorthands are expanded after the listed capabilities', () => {
    const paths =
      'path "x" { capabilities = ["read","deny"] } path "y" { policy = "read" } path "z" { capabilities = ["read"] }';
    expect(parse(`namespace "a" { variables { ${paths} } }`).namespaces[0]?.variables).toMatchObject([
      { path: 'x', capabilities: ['deny'] },
      { path: 'y', capabilities: undefined },
      { path: 'z', capabilities: ['read', 'list'] },
    ]);
    const words = parse('namespace "a" { policy = "read" capabilities = ["alloc-exec"] }').namespaces[0]?.capabilities;
    expect([words?.length, words?.[0], words?.[1]]).toEqual([10, 'alloc-exec', 'list-jobs']);
  });
});

describe('policy language', () => {
  test.each([
    [' ', 'Invalid policy:  '],
    ['# nothing', 'Invalid policy: # nothing'],
    ['{"Namespaces":[{"Name":"a"}]}', 'Invalid policy: {"Namespaces":[{"Name":"a"}]}'],
    ['\ufeffagent { policy = "read" }', 'ok'],
    ['agent { policy = 1 }', badPolicy("agent policy '1'")],
    ['agent { policy = true }', badPolicy("agent policy 'true'")],
    ['agent = { policy = "read" }', 'ok'],
    [
      'agent = "read"',
      'Failed to parse ACL Policy: At 1:9: root.agent: not an object type for struct (*ast.LiteralType)',
    ],
    [
      'agent { policy = ["read"] }',
      'Failed to parse ACL Policy: At 1:18: root.agent.Policy: unknown type for string *ast.ListType',
    ],
    ['{\n  "agent": {\n    "policy" "read"\n  }\n}', `Failed to parse ACL Policy: At 3:14: expected ':', got: "\\""`],
    ['namespace = "a"', 'Failed to parse ACL Policy: At 1:13: unknown slice type: *ast.LiteralType'],
    ['operator { capabilities = "deny" }', 'Failed to parse ACL Policy: At 1:27: unknown slice type: *ast.LiteralType'],
    ['namespace "a" { policy = deny }', 'Failed to parse ACL Policy: At 1:26: Unknown token: 1:26 IDENT deny'],
    [
      '{"agent":"read"}',
      'Failed to parse ACL Policy: At 1:10: root.agent: not an object type for struct (*ast.LiteralType)',
    ],
    ['{"agent":{"policy":null}}', badPolicy("agent policy ''")],
    ['{"agent":[{"policy":"read"}]}', 'ok'],
    ['{"namespace":[{"a":{"policy":"read"}},{"b":{"policy":"read"}}]}', 'ok'],
    ['{"agent":{"policy":"read"},} tail', 'ok'],
    ['node_pool "a_b*" { policy = "write" }', 'ok'],
    ['node_pool "x" { capabilities = ["list"] }', badCapability("node pool capability 'list' for 'x'")],
    ['host_volume "v" { policy = "list" }', badPolicy("host volume policy 'list' for 'v'")],
    ['host_volume "v" { capabilities = ["x"] }', badCapability("host volume capability 'x' for 'v'")],
    ['node { policy = "list" }', badPolicy("node policy 'list'")],
    ['operator { policy = "list" }', badPolicy("operator policy 'list'")],
    ['operator { capabilities = ["read"] }', badCapability("operator capability 'read'")],
    ['sentinel { policy = "x" }', badPolicy("sentinel policy 'x'")],
    ['sentinel { capabilities = ["read"] }', badCapability("sentinel capability 'read'")],
    [
      'namespace "a" { variables { path "" { capabilities = ["read"] } } }',
      'Invalid missing variable path in namespace a',
    ],
    [
      'namespace "a" { variables { path "x" { capabilities = ["submit-job"] } } }',
      badCapability("variable capability 'submit-job' in namespace a"),
    ],
    ['namespace "a" { policy = "read" variable { path "x" { capabilities = ["bad"] } } }', 'ok'],
    ['agent { policy = "read" capabilities = "not looked at" }', 'ok'],
  ])('%j', (text, expected) => {
    expect(strict(text)).toEqual(expected);
  });

  test('reports the first problem in the order of the rule kinds', () => {
    const parts = [
      ['namespace "a" { policy = "x" }', /^Invalid namespace policy/],
      ['node_pool "a" { policy = "x" }', /^Invalid node pool policy/],
      ['host_volume "a" { policy = "x" }', /^Invalid host volume policy/],
      ['unknown = 1', /^Invalid or duplicate policy keys: unknown$/],
      ['agent { policy = "x" }', /^Invalid agent policy/],
      ['node { policy = "x" }', /^Invalid node policy/],
      ['operator { policy = "x" }', /^Invalid operator policy/],
      ['sentinel { policy = "x" }', /^Invalid sentinel policy/],
      ['quota { policy = "x" }', /^Invalid quota policy/],
      ['plugin { policy = "x" }', /^Invalid plugin policy/],
    ] as const;
    parts.forEach(([, problem], n) => {
      const text = parts
        .slice(n)
        .toReversed()
        .map(([part]) => part)
        .join('\n');
      expect(strict(text)).toMatch(problem);
    });
  });

  test.each([
    ['read', 9],
    ['write', 20],
    ['scale', 6],
    ['deny', 1],
  ])('a namespace with policy %s has %d capabilities', (word, count) => {
    expect(parse(`namespace "a" { policy = "${word}" }`).namespaces[0]?.capabilities).toHaveLength(count);
  });

  test('host volume capabilities imply others', () => {
    const implied = (word: string) =>
      parse(`namespace "a" { capabilities = ["${word}"] }`).namespaces[0]?.capabilities?.slice(1);
    expect(implied('host-volume-write')).toEqual([
      'host-volume-register',
      'host-volume-create',
      'host-volume-delete',
      'host-volume-read',
    ]);
    expect(implied('host-volume-register')).toEqual(['host-volume-create', 'host-volume-read']);
    expect(implied('host-volume-create')).toEqual(['host-volume-read']);
    expect(implied('host-volume-delete')).toEqual([]);
  });

  test('JSON with a single member at every level is parsed as written', () => {
    const text = '{"namespace":{"a":{"variables":{"path":{"x":{"capabilities":["read"]}}}}}}';
    const written = parsePolicy(text, { isStrict: true });
    expect(written.namespaces).toMatchObject([
      { name: 'a', capabilities: undefined, variables: [{ path: 'x', capabilities: ['read', 'list'] }] },
    ]);
  });

  test('a rule records its position in the text', () => {
    const rules = parse(
      'agent { policy = "read" }\n\n  namespace "a" {\n    variables {\n      path "x" {}\n    }\n  }',
    );
    expect(rules.agent?.at).toEqual({ line: 1, column: 1 });
    expect(rules.namespaces[0]?.at).toEqual({ line: 3, column: 3 });
    expect(rules.namespaces[0]?.variables?.[0]?.at).toEqual({ line: 5, column: 7 });
  });

  test('rejects a text longer than one mebibyte before parsing it', () => {
    expect(strict(`${' '.repeat(1024 * 1024)}é`)).toBe(
      'Failed to parse ACL Policy: At 1:1: text is longer than 1048576 bytes',
    );
  });
});
