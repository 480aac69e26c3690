import { expect, test } from '@jest/globals';
import { parseSync } from '@swc/core';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The only types that the package may cast to. None of them describes a response. */
const CAST_TARGETS: ReadonlySet<string> = new Set([
  'Buffer',
  'EncodingDetail',
  'Error',
  'Exchange',
  'GuardMessage',
  'GuardReport',
  'JobDocument',
  'NodeJS.ErrnoException',
  'TokenType',
  'Uint8Array',
  'unknown',
]);

interface SyntaxNode {
  readonly type?: string;
  readonly value?: string;
  readonly id?: SyntaxNode;
  readonly typeAnnotation?: SyntaxNode;
  readonly typeName?: SyntaxNode;
  readonly left?: SyntaxNode;
  readonly right?: SyntaxNode;
  readonly kind?: string;
  readonly quasis?: readonly { readonly raw: string }[];
}

function* nodesOf(value: unknown): Generator<SyntaxNode> {
  if (typeof value !== 'object' || value === null) return;
  yield value;
  for (const child of Object.values(value)) yield* nodesOf(child);
}

function typeName(node: SyntaxNode | undefined): string {
  if (node?.type === 'TsQualifiedName') return `${typeName(node.left)}.${typeName(node.right)}`;
  if (node?.type === 'TsTypeReference') return typeName(node.typeName);
  return node?.value ?? node?.kind ?? 'an unnamed type';
}

/** The places where a source file bypasses the generated types of `@steppe/api`. */
const violations = (source: string): readonly string[] =>
  [...nodesOf(parseSync(source, { syntax: 'typescript' }))].flatMap(({ type = '', id, typeAnnotation, quasis }) => {
    if (/^Ts(Interface|TypeAlias)Declaration$/.test(type) && typeName(id).endsWith('Wire'))
      return `type ${typeName(id)}`;
    if (/^Ts(AsExpression|TypeAssertion)$/.test(type) && !CAST_TARGETS.has(typeName(typeAnnotation))) {
      return `cast to ${typeName(typeAnnotation)}`;
    }
    const start = quasis?.[0]?.raw ?? '';
    return start.startsWith('/v1/') ? `interpolated path ${start}` : [];
  });

test('the package has no hand-written response types, casts of responses or interpolated API paths', () => {
  const files = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && !/\.test\.ts$|^testing\b/.test(file),
  );
  expect(files.length).toBeGreaterThan(100);
  const found = files.flatMap((file) =>
    violations(readFileSync(join(import.meta.dirname, file), 'utf8')).map((violation) => `${file}: ${violation}`),
  );
  expect(found).toEqual([]);
});

test.each([
  ['interface JobWire { ID: string }', 'type JobWire'],
  ['type JobWire = object;', 'type JobWire'],
  ['const job = (await client.get(path)) as Job;', 'cast to Job'],
  ['const { ID } = response as unknown as { ID: string };', 'cast to an unnamed type'],
  ['client.get(`/v1/job/${id}`);', 'interpolated path /v1/job/'],
])('%s is a violation', (source, violation) => {
  expect(violations(source)).toEqual([violation]);
});
