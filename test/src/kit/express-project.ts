import { writeFiles } from '@steppe/testing';
import { cpSync, existsSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const HERE = fileURLToPath(new URL('.', import.meta.url));

/** A plain app: it has no route for `/`, and no handler for signals. */
const serverSource = (version: string, prelude: string): string => `import express from 'express';
${prelude}
function priceBasket(rounds: number): number {
  let total = 0;
  for (let n = 0; n < rounds; n += 1) total = (total * 31 + n) % 1_000_003;
  return total;
}

const app = express();
app.use(express.static('public'));
app.get('/version', (request, response) => void setTimeout(() => response.send('${version}'), Number(request.query.delay ?? 0)));
app.get('/price', (_, response) => void response.json(priceBasket(20_000_000)));
app.get('/env', (_, response) => void response.json(process.env));
app.listen(process.env.PORT);
`;

/** Changes the text that `/version` answers with. @param prelude - a statement that runs first */
export function writeExpressSource(directory: string, version: string, prelude = ''): void {
  writeFiles(directory, { 'src/server.ts': serverSource(version, prelude) });
}

/** Writes the project `shop`, an Express app in TypeScript, with the packages of this repository in npm's layout. */
export function writeExpressProject(directory: string): void {
  const scripts = {
    build: 'node_modules/esbuild/bin/esbuild src/server.ts --outdir=dist --sourcemap',
    start: 'node dist/server.js',
  };
  const packages = { dependencies: { express: '5' }, devDependencies: { esbuild: '*' } };
  writeFiles(directory, {
    'package.json': JSON.stringify({ name: 'shop', type: 'module', scripts, ...packages }),
    'public/hello.txt': 'hello',
  });
  writeExpressSource(directory, 'one');
  for (const name of ['express', 'esbuild']) copyPackage(name, HERE, directory);
}

function copyPackage(name: string, from: string, project: string, parent = project): void {
  const found = createRequire(join(from, 'index.js'))
    .resolve.paths(name)
    ?.find((each) => existsSync(join(each, name)));
  // Optional dependencies for other platforms are not installed.
  if (found === undefined) return;
  const source = realpathSync(join(found, name));
  const readManifest = (directory: string): string => readFileSync(join(directory, 'package.json'), 'utf8');
  const hoisted = join(project, 'node_modules', name);
  if (existsSync(hoisted) && readManifest(hoisted) === readManifest(source)) return;
  const copy = existsSync(hoisted) ? join(parent, 'node_modules', name) : hoisted;
  cpSync(source, copy, { recursive: true, filter: (path) => basename(path) !== 'node_modules' });
  const { dependencies, optionalDependencies } = JSON.parse(readManifest(source)) as Record<string, object>;
  for (const each of Object.keys({ ...dependencies, ...optionalDependencies }))
    copyPackage(each, source, project, copy);
}
