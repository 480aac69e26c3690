import { describe, expect, test } from '@jest/globals';
import { inLinearTime } from '@steppe/testing';
import { isSteppeError } from '@steppe/values';
import fc from 'fast-check';
import { parsePolicy } from './parse-policy.js';

/** Returns the message of a policy error, or `ok`; any other error fails the test. */
function outcome(text: string): string {
  try {
    parsePolicy(text, { isStrict: true });
    return 'ok';
  } catch (error) {
    if (isSteppeError(error, 'ACL_POLICY_INVALID')) return error.message;
    throw error;
  }
}

const HCL = `# comment
namespace "prod-*" {
  policy       = "read"
  capabilities = ["alloc-exec", "submit-job",]
  variables {
    path "a/*" { capabilities = ["read", "write"] }
  }
}
node_pool "gpu" { policy = "write" }
agent { policy = "read" } /* more */ operator { capabilities = ["snapshot-save"] }
plugin { policy = <<-END
  list
  END
}
`;
const JSON_TEXT = JSON.stringify({
  namespace: [{ 'prod-*': { policy: 'read', capabilities: ['alloc-exec'] } }],
  agent: { policy: 'read' },
  operator: [{ capabilities: ['snapshot-save'] }],
});

test('any text gives rules or an ACL_POLICY_INVALID error', () => {
  const piece = fc.oneof(
    fc.constantFrom(
      '{',
      '}',
      '[',
      ']',
      '=',
      '"',
      '\\',
      '${',
      '<<E\n',
      '<<-E\n',
      'E\n',
      '#',
      '/*',
      '*/',
      ',',
      '\n',
      ' ',
      '0x',
      ':',
    ),
    fc.constantFrom(
      'namespace',
      'variables',
      'path',
      'agent',
      'policy',
      'capabilities',
      '"read"',
      '"deny"',
      '"*"',
      'null',
      '1e9',
    ),
    fc.string({ unit: 'binary', maxLength: 3 }),
  );
  fc.assert(
    fc.property(fc.array(piece, { maxLength: 60 }), (pieces) => {
      expect(outcome(pieces.join(''))).toMatch(/^(ok$|Failed to parse ACL Policy: |Invalid )/);
    }),
    { numRuns: 1_000 },
  );
});

test('any mutation of a valid policy gives rules or an ACL_POLICY_INVALID error', () => {
  const mutation = fc.record({
    at: fc.nat(),
    cut: fc.nat(12),
    insert: fc.oneof(fc.string({ maxLength: 4 }), fc.constantFrom('{', '}', '"', '[', '\\', '\0')),
  });
  fc.assert(
    fc.property(
      fc.constantFrom(HCL, JSON_TEXT),
      fc.array(mutation, { minLength: 1, maxLength: 4 }),
      (start, mutations) => {
        const text = mutations.reduce((whole, { at, cut, insert }) => {
          const from = at % (whole.length + 1);
          return whole.slice(0, from) + insert + whole.slice(from + cut);
        }, start);
        expect(outcome(text)).toMatch(/^(ok$|Failed to parse ACL Policy: |Invalid )/);
      },
    ),
    { numRuns: 1_000 },
  );
});

describe('parses 256 KiB of one construct in linear time', () => {
  test.each<[string, (fill: (piece: string) => string) => string]>([
    ['opening braces', (fill) => fill('a {')],
    ['opening brackets', (fill) => `a = ${fill('[')}`],
    ['opening JSON braces', (fill) => fill('{"a":')],
    ['keys', (fill) => fill('a ')],
    ['labels', (fill) => `namespace ${fill('"a" ')} {}`],
    ['words', (fill) => `namespace "a" { capabilities = [${fill('"host-volume-delete",')} "host-volume-write"] }`],
    ['words that imply others', (fill) => `namespace "a" { capabilities = [${fill('"host-volume-write",')}] }`],
    ['numbers', (fill) => `a = [${fill('1,')}]`],
    ['commas', (fill) => `a = [${fill(',')}]`],
    ['one long number', (fill) => `a = ${fill('1')}`],
    ['one long word', (fill) => fill('a')],
    ['one long text', (fill) => `"${fill('a')}`],
    ['escapes', (fill) => `a = "${fill('\\n')}"`],
    ['templates', (fill) => `a = "${fill('${a}')}"`],
    ['an unending template', (fill) => `a = "${fill('${')}`],
    ['heredocs', (fill) => fill('a = <<E\nE\n')],
    ['an unending heredoc', (fill) => `a = <<E\n${fill('x\n')}`],
    ['a heredoc indented deeper and deeper', (fill) => `a = <<-E\n${fill(' x\n')} E\n`],
    ['an unending comment', (fill) => `/*${fill('*')}`],
    ['comments', (fill) => fill('# x\n')],
    ['blanks', (fill) => fill(' ')],
    ['blocks of one kind', (fill) => fill('agent { policy = "read" }\n')],
    ['namespaces', (fill) => fill('namespace "abc" { policy = "read" }\n')],
    ['unknown blocks', (fill) => fill('b "c" {}\n')],
    ['paths', (fill) => `namespace "a" { variables { ${fill('path "x" {}\n')} } }`],
    ['JSON members', (fill) => `{"namespace":{${fill('"a":{},')}"b":{}}}`],
  ])('%s', (_, textOf) => {
    const parse = (size: number): string => outcome(textOf((piece) => piece.repeat(size / piece.length)));
    expect(inLinearTime(256 * 1_024, parse)).toMatch(/^(ok$|Failed to parse ACL Policy: |Invalid )/);
  });
});
