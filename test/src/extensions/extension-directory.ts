import { ownLoopbackHost, Program, removeDirectory } from '@steppe/testing';
import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { steppePath, workerPath } from '../e2e/built-agent.js';

/** Another version of Node.js for the agents, because each has other hooks for modules. */
const NODE = process.env['STEPPE_TEST_NODE'] ?? process.execPath;

/** A directory outside of the checkout with the files of extensions, and the stock agents that load them. */
export class ExtensionDirectory {
  readonly path = realpathSync(mkdtempSync(join(tmpdir(), 'steppe-extensions-')));
  readonly #programs: Program[] = [];

  write(file: string, text: string): string {
    const path = join(this.path, file);
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    writeFileSync(path, text, { mode: 0o644 });
    return path;
  }

  /** Starts a server, or a worker without servers. */
  start(role: 'server' | 'worker', blocks: string): { program: Program; url: string; file: string } {
    const host = ownLoopbackHost();
    const ofRole =
      role === 'server'
        ? 'server { enabled = true bootstrap_expect = 1 }'
        : 'client { options { "driver.allowlist" = "raw_exec" "alloc_dir.mounts" = "false" } }';
    const common = this.write(
      `${host}-common.hcl`,
      `data_dir = "${join(this.path, host)}" bind_addr = "${host}"
      advertise { http = "${host}" rpc = "${host}" serf = "${host}" }
      ${ofRole}`,
    );
    const file = this.write(`${host}.hcl`, blocks);
    const flags = [`-config=${common}`, `-config=${file}`];
    const program =
      role === 'server'
        ? new Program(steppePath, ['agent', ...flags], { runner: [NODE] })
        : new Program(workerPath, flags, { runner: [NODE] });
    this.#programs.push(program);
    return { program, url: `http://${host}:4646`, file };
  }

  async delete(): Promise<void> {
    for (const program of this.#programs) program.kill('SIGKILL');
    await Promise.all(this.#programs.map(({ exit }) => exit));
    removeDirectory(this.path);
  }
}
