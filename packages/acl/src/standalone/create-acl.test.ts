import { describe, expect, jest, test } from '@jest/globals';
import { Container } from 'inversify';
import { allowedCapabilities } from '../decision/allowed-capabilities.js';
import { AccessControl, AccessControlOptions, aclModule, DefaultAccessControl } from '../di/index.js';
import { createAcl as fromFactory } from './create-acl.js';

const RESOURCES = {
  invoice: { capabilities: ['view', 'approve', 'pay'], policies: { read: ['view'], write: ['view', 'approve'] } },
  node: { capabilities: ['reboot'] },
} as const;

const fromContainer: typeof fromFactory = (resources, options) => {
  const container = new Container();
  container.load(aclModule);
  container.bind(AccessControlOptions).toConstantValue({ resources, ...options });
  return container.get(AccessControl) as never;
};

describe.each([
  ['the factory', fromFactory],
  ['a container', fromContainer],
])('access control from %s', (_, createAcl) => {
  const acl = createAcl(RESOURCES);
  const of = (rules: string) => acl.compile([{ name: 'p', rules }]);

  describe('policies', () => {
    test.each([
      [
        'HCL',
        'invoice "acme-*" {\n policy = "read"\n capabilities = ["pay"]\n}\ninvoice "acme-13" { policy = "deny" }',
      ],
      ['JSON', '{"invoice": {"acme-*": {"policy": "read", "capabilities": ["pay"]}, "acme-13": {"policy": "deny"}}}'],
      [
        'JSON with lists',
        '{"invoice": [{"acme-*": [{"policy": "read"}, {"capabilities": ["pay"]}]}, {"acme-13": {}}]}',
      ],
      [
        'an object',
        { invoice: { 'acme-*': { policy: 'read', capabilities: ['pay'] }, 'acme-13': { policy: 'deny' } } },
      ],
    ] as const)('may be written as %s', (_, rules) => {
      const permissions = acl.compile([{ name: 'p', rules }]);
      const granted = (name: string) =>
        RESOURCES.invoice.capabilities.filter((each) => permissions.allows('invoice', name, each));
      expect(['acme-1', 'acme-13', 'other'].map(granted)).toEqual([['view', 'pay'], [], []]);
    });

    test('may use the names of Nomad for their own resources', () => {
      expect(of('node "*" { capabilities = ["reboot"] }').allows('node', 'n1', 'reboot')).toBe(true);
    });

    test.each(['', '# nothing', '{}', '{"invoice": {}}'])('%j grants nothing', (rules) => {
      expect(of(rules).allows('invoice', 'a', 'view')).toBe(false);
    });

    test('may have labels that are also the names of attributes or of members of objects', () => {
      const permissions = of('{"invoice": {"policy": {"policy": "read"}, "__proto__": {"policy": "write"}}}');
      expect(permissions.allows('invoice', 'policy', 'view')).toBe(true);
      expect(permissions.allows('invoice', '__proto__', 'approve')).toBe(true);
      expect(permissions.allows('invoice', 'constructor', 'view')).toBe(false);
    });

    test.each(
      [
        ['\ninvoce "a" {}', 'line 2, column 1: unknown resource "invoce"; did you mean "invoice"?'],
        ['namespace "a" {}', 'unknown resource "namespace"; expected one of: invoice, node'],
        [
          'invoice "a" { capabilities = ["aprove"] }',
          'line 1, column 31: invoice "a": unknown capability "aprove"; did you mean "approve"?',
        ],
        ['invoice "a" { policy = "dney" }', 'unknown policy "dney"; did you mean "deny"?'],
        ['invoice "a" { policy = "constructor" }', 'unknown policy "constructor"; expected one of: read, write, deny'],
        ['invoice "a" { polcy = "deny" }', 'unknown attribute "polcy"; did you mean "policy"?'],
        ['invoice "a" { policy = "deny" policy = "read" }', 'policy is set twice'],
        ['invoice "a" { policy = ["read"] }', 'a policy must be a string'],
        ['invoice "a" { capabilities = "view" }', 'capabilities must be a list of strings'],
        ['invoice { policy = "read" }', 'invoice: expected one label, as in invoice "*" { ... }'],
        ['invoice "a" "b" {}', 'expected one label'],
        ['invoice = 1', 'expected one label'],
        ['{"invoice": {"a": "deny"}}', 'invoice "a": expected a block with capabilities or a policy'],
        [`invoice "${'a'.repeat(257)}" {}`, 'the label is longer than 256 characters'],
        ['invoice "a" {', 'policy "p", line '],
        ['{"invoice": {}} {"invoice": {}}', 'policy "p", line 1'],
        [`#${' '.repeat(1024 * 1024)}`, 'the text is longer than 1048576 bytes'],
      ].map(([rules = '', message = '']) => ({ rules, message })),
    )('are refused: $message', ({ rules, message }) => {
      expect(() => of(rules)).toThrow(
        expect.objectContaining({ code: 'ACL_POLICY_INVALID', message: expect.stringContaining(message) }),
      );
    });

    test.each([
      [undefined, 'expected a list of policies'],
      [['invoice "a" {}'], 'a policy must be an object with a name and rules'],
      [[undefined], 'a policy must be an object with a name and rules'],
      [[{ name: 'p', rules: null }], 'rules must be a string or a plain object'],
      [[{ name: 'p', rules: { invoice: new Map([['a', { policy: 'deny' }]]) } }], '"invoice" must be a plain object'],
    ])('from untyped code are refused: %j', (policies, message) => {
      expect(() => acl.compile(policies as never)).toThrow(message);
    });

    test('are cached by their content, so that a changed object takes effect', () => {
      const rule: { policy: 'read' | 'deny' } = { policy: 'read' };
      const compile = () => acl.compile([{ name: 'p', rules: { invoice: { a: rule } } }]);
      expect(compile()).toBe(compile());
      rule.policy = 'deny';
      expect(compile().allows('invoice', 'a', 'view')).toBe(false);
    });

    test('leave the cache when it has too many, or too much text', () => {
      const first = of('');
      for (let n = 0; n < 512; n += 1) of(`#${n}`);
      const second = of('');
      for (let n = 0; n < 17; n += 1) of(`#${n}`.padEnd(1_000_000 + n));
      expect(new Set([first, second, of('')]).size).toBe(3);
    });

    test('that are not checked strictly ignore unknown blocks, and deny the labels of invalid ones', () => {
      const rules = 'order "*" {}\ninvoice "*" { policy = "read" }\ninvoice "a" { capabilities = ["view", "void"] }';
      const permissions = createAcl(RESOURCES, { isStrict: false }).compile([{ name: 'p', rules }]);
      expect(['a', 'b'].map((name) => permissions.allows('invoice', name, 'view'))).toEqual([false, true]);
      expect(permissions.explain('invoice', 'a', 'view').reason).toContain(
        'an invalid rule denies: invoice "a": unknown capability "void"',
      );
    });
  });

  test('misspelt names neither compile nor run', () => {
    const permissions = of('invoice "*" { policy = "deny" }');
    const options = { policies: () => [], name: () => 'a' };
    // @ts-expect-error -- no such resource
    expect(() => permissions.allows('invoce', 'a', 'view')).toThrow(
      'unknown resource "invoce"; did you mean "invoice"?',
    );
    // @ts-expect-error -- a capability of another resource
    expect(() => permissions.allows('invoice', 'a', 'reboot')).toThrow('invoice: unknown capability "reboot"');
    // @ts-expect-error -- a deny is not an action
    expect(() => permissions.allows('invoice', 'a', 'deny')).toThrow('unknown capability "deny"');
    // @ts-expect-error -- no such capability
    expect(() => permissions.explain('invoice', 'a', 'veiw')).toThrow('did you mean "view"?');
    // @ts-expect-error -- no such capability
    expect(() => acl.middleware('invoice', 'veiw', options)).toThrow('did you mean "view"?');
    // @ts-expect-error -- no such resource
    expect(() => acl.compile([{ name: 'p', rules: { invoce: {} } }])).toThrow('did you mean "invoice"?');
    // @ts-expect-error -- this resource has no shorthands
    expect(() => acl.compile([{ name: 'p', rules: { node: { a: { policy: 'read' } } } }])).toThrow('unknown policy');
    // @ts-expect-error -- the shorthand lists an unknown capability
    expect(() => createAcl({ a: { capabilities: ['view'], policies: { read: ['veiw'] } } })).toThrow(
      'did you mean "view"?',
    );
    expect(() => permissions.allows('invoice', '', 'view')).toThrow('invoice: the name must be a non-empty string');
  });

  test.each([
    [{}, 'at least one resource'],
    [{ 'a b': { capabilities: ['x'] } }, 'invalid ACL resource "a b": the name must'],
    [{ a: null }, 'capabilities must be a non-empty list'],
    [{ a: { capabilities: ['deny'] } }, 'the capability "deny" is built in'],
    [{ a: { capabilities: [1] } }, 'the capability 1 must'],
    [{ a: { capabilities: ['x'], policies: { deny: ['x'] } } }, 'the policy "deny" is built in'],
    [{ a: { capabilities: ['x'], policies: { read: 'x' } } }, 'must be a list of capabilities'],
    [{ a: { capabilities: ['x'], polices: {} } }, 'unknown key "polices"; did you mean "policies"?'],
  ])('the definition %j is refused', (definitions, message) => {
    expect(() => createAcl(definitions as never)).toThrow(message);
  });

  test('an explanation names the policy and line, and proposes a rule', () => {
    const permissions = acl.compile([
      { name: 'all', rules: '\ninvoice "*" { policy = "read" }' },
      { name: 'audit', rules: { invoice: { 'x-*': { policy: 'deny' } } } },
    ]);
    const rule = { policy: 'all', line: 2, column: 1, block: 'invoice "*"' };
    expect(permissions.explain('invoice', 'a/1', 'pay')).toEqual({
      allowed: false,
      reason: 'denied: invoice "*" (policy "all", line 2) does not grant pay',
      decidedBy: [rule],
      missing: 'pay',
      grant: 'invoice "a/1" { capabilities = ["pay"] }',
      hides: [rule],
      obstacles: [],
    });
    expect(permissions.explain('invoice', 'x-1', 'view')).toMatchObject({
      reason: 'denied by invoice "x-*" (policy "audit", line 3)',
      grant: undefined,
    });
    for (const name of ['a*', 'a'.repeat(300), '${'])
      expect(permissions.explain('invoice', name, 'pay').grant).toBeUndefined();
  });

  test('the allowed capabilities have the type of their resource, and follow a wrapper', () => {
    const permissions = of('invoice "*" { policy = "write" }');
    const listed: ('view' | 'approve' | 'pay')[] = allowedCapabilities(permissions, 'invoice', 'a');
    expect(listed).toEqual(['view', 'approve']);
    expect(
      allowedCapabilities(
        Object.assign(Object.create(permissions) as typeof permissions, { allows: () => true }),
        'node',
        'a',
      ),
    ).toEqual(['reboot']);
    // @ts-expect-error -- no such resource
    expect(() => allowedCapabilities(permissions, 'invoce', 'a')).toThrow('did you mean "invoice"?');
    expect(() => allowedCapabilities(permissions, 'invoice', '')).toThrow('must be a non-empty string');
  });

  test('methods work without their objects, and definitions may be proxies', () => {
    const proxied = createAcl({ node: { capabilities: new Proxy(['reboot'], {}) } });
    // oxlint-disable-next-line typescript/unbound-method -- the subject of this test
    const { allows, explain } = proxied.compile([{ name: 'p', rules: { node: { a: { capabilities: ['reboot'] } } } }]);
    expect([allows('node', 'a', 'reboot'), explain('node', 'b', 'reboot').allowed]).toEqual([true, false]);
  });

  test('permissions can be cloned and compared, and a spy on their prototype sees destructured calls', () => {
    const permissions = of('invoice "*" { policy = "write" }');
    expect(Object.keys(structuredClone({ permissions }).permissions)).toEqual([]);
    expect(permissions).toEqual(of('invoice "*" {  policy = "write" }'));
    // oxlint-disable-next-line typescript/unbound-method -- the subject of this test
    const { allows } = permissions;
    const spy = jest.spyOn(Object.getPrototypeOf(permissions) as typeof permissions, 'allows').mockReturnValue(false);
    expect([allows('invoice', 'a', 'view'), permissions.explain('invoice', 'a', 'view')]).toMatchObject([false, {}]);
    expect(spy).toHaveBeenCalledTimes(2);
    spy.mockRestore();
  });
});

test('the tokens carry the types of the resources, and can be wrapped', () => {
  const container = new Container();
  container.load(aclModule);
  container.bind(AccessControlOptions<typeof RESOURCES>).toConstantValue({ resources: RESOURCES });
  const acl = container.get(AccessControl<typeof RESOURCES>);
  // @ts-expect-error -- no such capability
  expect(() => acl.compile([]).allows('invoice', 'a', 'veiw')).toThrow('did you mean "view"?');
  const resources = { invoice: RESOURCES.invoice };
  // @ts-expect-error -- the resources lack `node`
  container.rebind(AccessControlOptions<typeof RESOURCES>).toConstantValue({ resources });
  expect(container.get(DefaultAccessControl<typeof RESOURCES>)).toBe(acl);
});
