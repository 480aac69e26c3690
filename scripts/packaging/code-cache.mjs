// Runs a usual command from a new pack, and appends the code that V8 has compiled for it. Installed programs never write code.
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const launcher = process.argv[2];
const pack = join(dirname(launcher), 'commands.pack');
const chunks = [];
globalThis[Symbol.for('steppe.onChunk')] = (chunk) => chunks.push(chunk);

process.on('exit', () => {
  const ranges = {};
  for (const { id, script } of chunks) {
    const [start, code] = [statSync(pack).size, script.createCachedData()];
    appendFileSync(pack, code);
    ranges[id] = [start, start + code.length];
  }
  const compiled = JSON.stringify({ [chunks[0]?.build]: ranges });
  writeFileSync(launcher, readFileSync(launcher, 'utf8').replace('COMPILED = {}', `COMPILED = ${compiled}`));
});

const agent = createServer((_request, response) => response.end('[]')).listen(0, '127.0.0.1');
await once(agent, 'listening');
process.argv.splice(1, Infinity, launcher, 'node', 'status', `-address=http://127.0.0.1:${agent.address().port}`);
await import(pathToFileURL(launcher).href);
