// Runs usual commands from a new pack, and appends the code that V8 has compiled for it. Installed programs never write code.
import { appendFileSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

const JOB = `variable "port" { default = "http" }
job "web" {
  group "web" {
    network {
      port "http" {}
    }
    service { port = var.port }
    task "web" {
      driver = "exec"
      config { args = ["\${var.port}"] }
      env { A = "b" }
      template {
        data = <<EOF
        EOF
      }
    }
  }
}`;
/** The replies are empty, so some of these fail, but only after they have loaded their code. */
const COMMANDS = [
  'node status',
  'job status',
  'job status web',
  'job validate JOB',
  'job plan JOB',
  'job run -detach JOB',
  'alloc status 00',
  'alloc logs 00',
  'server members',
  'var list',
];

const launcher = process.argv[2];
const pack = join(dirname(launcher), 'commands.pack');
const chunks = [];
globalThis[Symbol.for('steppe.onChunk')] = (chunk) => chunks.push(chunk);

function appendCompiledCode() {
  const ranges = {};
  for (const { id, script } of chunks) {
    const [start, code] = [statSync(pack).size, script.createCachedData()];
    appendFileSync(pack, code);
    ranges[id] = [start, start + code.length];
  }
  const compiled = JSON.stringify({ [chunks[0]?.build]: ranges });
  writeFileSync(launcher, readFileSync(launcher, 'utf8').replace('COMPILED = {}', `COMPILED = ${compiled}`));
}

const directory = mkdtempSync(join(tmpdir(), 'steppe-build-'));
process.on('exit', () => {
  rmSync(directory, { recursive: true });
  appendCompiledCode();
});
writeFileSync(join(directory, 'job.hcl'), JOB);
const agent = createServer((_request, response) => response.end('[]')).listen(0, '127.0.0.1');
await once(agent, 'listening');
process.env.NOMAD_ADDR = `http://127.0.0.1:${agent.address().port}`;

// The launcher ends the process after its command. The other commands must run in the same scripts.
const exit = process.exit.bind(process);
process.exit = () => undefined;
process.argv.splice(1, Infinity, launcher, 'version');
await import(pathToFileURL(launcher).href);
for (const command of COMMANDS) {
  const words = command.split(' ').map((word) => word.replace('JOB', join(directory, 'job.hcl')));
  process.argv.splice(2, Infinity, ...words);
  await chunks[0].load(0).runCommand();
}
exit(0);
