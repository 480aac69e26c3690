import { expect, test } from '@jest/globals';
import { build, stop as stopEsbuild } from 'esbuild';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';

const PROGRAM = String.raw`
  import { createAcl } from '@steppe/acl/browser';
  const resources = { doc: { capabilities: ['view', 'edit'] } };
  const policies = [
    { name: 'admin', rules: { doc: { '*': { capabilities: ['edit'] } } } },
    { name: 'viewer', rules: 'doc "caf\\xc3\\xa9-*" { capabilities = ["view"] }' },
  ];
  for (const grants of ['most-specific', 'additive']) {
    const { allowed, grant } = createAcl(resources, { grants }).compile(policies).explain('doc', 'caf\xe9-1', 'edit');
    report(allowed, grant);
  }
  try {
    createAcl(resources).compile([{ name: 'typo', rules: { doc: { '*': { capabilities: ['veiw'] } } } }]);
  } catch (error) {
    report(error.code);
  }
`;

test('@steppe/acl/browser bundles for browsers, and runs without the globals of Node.js', async () => {
  const { outputFiles } = await build({
    stdin: { contents: PROGRAM, resolveDir: fileURLToPath(new URL('../..', import.meta.url)) },
    bundle: true,
    minify: true,
    platform: 'browser',
    write: false,
  });
  await stopEsbuild();
  const code = outputFiles[0]?.text ?? '';
  const reported: unknown[] = [];
  const report = (...values: unknown[]): number => reported.push(values);
  runInNewContext(code, { report, TextEncoder, TextDecoder, structuredClone, AbortController });
  expect(reported).toEqual([
    [false, 'doc "café-1" { capabilities = ["edit"] }'],
    [true, undefined],
    ['ACL_POLICY_INVALID'],
  ]);
  expect(code).not.toMatch(/\bBuffer\b/);
  expect(code.length).toBeLessThan(56_000);
});
