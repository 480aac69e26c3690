// @needs registry
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { build, stop, transform } from 'esbuild';
import { mkdirSync, readdirSync, readFileSync, realpathSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../workspace/workspace-dirs.js';
import { asCommonJs } from './as-commonjs.js';
import { INSTALL_TIMEOUT_MS, Project, tarballs } from './project.js';

/** Half of what each installed in 0.4.0. */
const MAX_MEGABYTES = { acl: 7.2, domain: 5.7, gossip: 3.7, 'log-stream': 3, profiling: 3.1, scheduler: 7.6 };
const LIBRARIES = Object.keys(MAX_MEGABYTES);
const MERGED = [...LIBRARIES, 'hcl', 'runtime', 'values'];

const project = new Project();
const installed = (name: string) => join(project.directory, 'node_modules', name);
const readManifest = (directory: string) =>
  JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as { dependencies?: object; exports: object };
const withDependencies = (name: string): string[] => [
  name,
  ...Object.keys(readManifest(installed(name)).dependencies ?? {}).flatMap(withDependencies),
];
const entries = MERGED.flatMap((name) =>
  Object.keys(readManifest(join(root, 'packages', name)).exports).map((entry) => `@steppe/${name}${entry.slice(1)}`),
);

beforeAll(async () => {
  await project.run('npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...tarballs(...MERGED));
  symlinkSync(realpathSync(join(root, 'packages/acl/node_modules/inversify')), installed('inversify'));
  const checkout = join(project.directory, 'checkout/node_modules');
  mkdirSync(checkout, { recursive: true });
  symlinkSync(join(root, 'packages'), join(checkout, '@steppe'));
}, INSTALL_TIMEOUT_MS);
afterAll(() => Promise.all([project.delete(), stop()]));

function run(file: string, program: string, ...flags: string[]) {
  project.write(file, file.endsWith('.cjs') ? asCommonJs(program) : program);
  return project.run(process.execPath, ...flags, file);
}

test.each(Object.entries(MAX_MEGABYTES))('%s installs at most %d MB with its dependencies', (name, limit) => {
  const bytes = [...new Set(withDependencies(`@steppe/${name}`))]
    .flatMap((each) => readdirSync(installed(each), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size, 0);
  expect(bytes / 1e6).toBeLessThanOrEqual(limit);
});

test.each([...LIBRARIES, 'scheduler/pool'])(
  '%s loads few files, and no parser that it may never need',
  async (name) => {
    const output = await project.run(process.execPath, join(root, 'scripts/loaded-files.mjs'), `@steppe/${name}`);
    const files = output.match(/^file:.*\/node_modules\/.*/gm)!;
    expect(files.length).toBeLessThanOrEqual(30);
    expect(files.filter((file) => /\/(re2js|yaml|bcryptjs|picomatch|inversify)\b/.test(file))).toEqual([]);
    const code = files.map((file) => readFileSync(new URL(file), 'utf8')).join('');
    expect(/var STANDARD_FUNCTIONS =|function parseJobFile\(/.test(code)).toBe(name === 'domain');
  },
);

/** Prints each export with its own name if it is a public function, and the first export that is the same object. */
const describeExports = (load: string) => `
  const first = new Map();
  for (const entry of ${JSON.stringify(entries)}) {
    const module = ${load}(entry);
    for (const key of Object.keys(module).sort()) {
      const value = module[key];
      if (!first.has(value)) first.set(value, entry + ' ' + key);
      console.log(entry, key, typeof value === 'function' && !entry.endsWith('/internal') ? value.name : typeof value, first.get(value));
    }
  }`;

test('exports have the names and the identities that they have in the checkout', async () => {
  const expected = await run('checkout/exports.mjs', describeExports('await import'));
  expect(expected).toContain('@steppe/domain SteppeError SteppeError');
  expect(await run('exports.mjs', describeExports('await import'))).toBe(expected);
  expect(await run('exports.cjs', describeExports('require'))).toBe(expected);
});

const FAILING = `
import { parseJobHcl } from '@steppe/domain';
try { parseJobHcl('job'); } catch (error) { console.log(error.stack); }`;

const WITH_LIBRARIES = `
import { parseJobFile } from '@steppe/domain';
const { job, error } = parseJobFile(\`job "a" {
  meta {
    a = yamldecode("a: b").a
    b = regex_replace("x1", "[0-9]", "y")
    c = cidrhost("fd00::/64", 5)
  }
}\`);
console.log(error || Object.values(job.Meta).join(' '));`;

describe.each(['mjs', 'cjs'])('in a program of type %s', (type) => {
  test.each(LIBRARIES)('the example of %s prints what its README shows', async (name) => {
    const { code } = await transform(readFileSync(join(root, `docs/alone/src/${name}.ts`), 'utf8'), { loader: 'ts' });
    const withoutTimes = (text: string) => text.replaceAll(/^\d{4}-\S+/gm, '');
    const output = withoutTimes(await run(`${name}.${type}`, code));
    const readme = readFileSync(join(installed(`@steppe/${name}`), 'README.md'), 'utf8');
    expect(withoutTimes(readme)).toContain(`\`\`\`\n${output}\`\`\``);
  });

  test('libraries are loaded on first use', async () => {
    expect(await run(`late.${type}`, WITH_LIBRARIES)).toBe('b xy fd00::5\n');
  });

  test('a stack trace names the function and its package', async () => {
    expect(await run(`stack.${type}`, FAILING)).toMatch(/at parseJobHcl \(.*@steppe\/domain\/dist\//);
  });
});

test('source maps lead to the line in the sources', async () => {
  const [, file, line] = /@steppe\/(domain\/src\/.*\.ts):(\d+)/.exec(
    await run('map.mjs', FAILING, '--enable-source-maps'),
  )!;
  expect(readFileSync(join(root, 'packages', file!), 'utf8').split('\n')[Number(line) - 1]).toContain('throw new');
});

test('the browser entry bundles without Node.js', async () => {
  const example = readFileSync(join(root, 'docs/alone/src/acl.ts'), 'utf8').replace("/acl'", "/acl/browser'");
  const stdin = { contents: example, loader: 'ts', resolveDir: project.directory } as const;
  const { outputFiles } = await build({ stdin, bundle: true, write: false, platform: 'browser' });
  expect(await run('browser.mjs', outputFiles[0]!.text)).toContain('acme-7 true');
});

test('a bundler leaves out the job language if the program does not use it', async () => {
  const stdin = { contents: "export { defineJob } from '@steppe/domain';", resolveDir: project.directory };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, platform: 'node', minify: true });
  expect(outputFiles[0]!.contents.length).toBeLessThan(100_000);
});

test('the libraries load in a bundle of ES modules', async () => {
  const contents = LIBRARIES.map((name, at) => `export * as m${at} from '@steppe/${name}';`).join('');
  const stdin = { contents, resolveDir: project.directory };
  const { outputFiles } = await build({ stdin, bundle: true, write: false, platform: 'node', format: 'esm' });
  expect(await run('bundle.mjs', outputFiles[0]!.text)).toBe('');
});
