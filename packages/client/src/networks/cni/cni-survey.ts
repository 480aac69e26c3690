import type { Clock, Logger } from '@steppe/runtime';
import { captureProgram } from '@steppe/runtime/internal';
import { stat } from 'node:fs/promises';
import type { Fingerprint } from '../../fingerprint/fingerprinter.js';
import { runProgram } from '../../host/run-program.js';
import { TOOL_PATH } from '../../host/system-tools.js';
import { findPlugin, programsOf, readCniConfigs } from './cni-config.js';
import type { CniOptions } from './cni-port.js';

const VERSION_TIMEOUT_MS = 2_000;
/** The end of a line such as `CNI bridge plugin v1.5.1`. */
const VERSION = / (v?\d{1,9}\.\d{1,9}\.\d{1,9})$/;
const CAN_ATTACH = '[ "$(id -u)" = 0 ] && command -v nsenter && unshare --net --mount ip link set dev lo up';

interface CniSurveyDeps {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Finds the CNI networks that a node can offer. Repeated surveys log only new problems, and run only changed plugins. */
export class CniSurvey {
  readonly #options: CniOptions;
  readonly #deps: CniSurveyDeps;
  readonly #versions = new Map<string, { readonly ctimeMs: number; readonly version: string | undefined }>();
  #logged: ReadonlyMap<string, string> = new Map();
  #canAttach = false;

  constructor(options: CniOptions, deps: CniSurveyDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async run(): Promise<Fingerprint> {
    this.#canAttach ||= (await runProgram('sh', ['-c', CAN_ATTACH]).catch(() => undefined)) !== undefined;
    if (!this.#canAttach) {
      const problem = 'the agent cannot create network namespaces: it needs Linux, root, ip, nsenter and unshare';
      this.#log(new Map([[this.#options.configDir, problem]]));
      return { attributes: {} };
    }
    const { networks, problems } = await readCniConfigs(this.#options);
    this.#log(problems);
    const versions = await Promise.all(
      [...new Set([...networks.values()].flatMap(programsOf))].map(async (type) => {
        const version = await this.#readVersion(type).catch(() => undefined);
        return version === undefined ? [] : [[`plugins.cni.version.${type}`, version] as const];
      }),
    );
    const unnamed = { device: '', macAddress: '', speedMbits: 0, addresses: [] };
    const interfaces = Array.from(networks.keys(), (name) => ({ ...unnamed, mode: `cni/${name}` }));
    return { attributes: Object.fromEntries(versions.flat()), resources: { interfaces } };
  }

  #log(problems: ReadonlyMap<string, string>): void {
    for (const [path, error] of problems) {
      if (this.#logged.get(path) !== error) this.#deps.logger.warn('CNI configuration is not used', { path, error });
    }
    this.#logged = problems;
  }

  async #readVersion(type: string): Promise<string | undefined> {
    const file = findPlugin(type, this.#options.path);
    const { ctimeMs } = await stat(file);
    const known = this.#versions.get(file);
    if (known?.ctimeMs === ctimeMs) return known.version;
    const options = {
      env: { PATH: TOOL_PATH },
      hasOwnGroup: true,
      clock: this.#deps.clock,
      timeoutMs: VERSION_TIMEOUT_MS,
    };
    const { stdout, stderr } = await captureProgram(file, [], options);
    // Later lines list the versions of the specification.
    const version = VERSION.exec((stderr || stdout.toString()).split('\n', 1)[0] ?? '')?.[1];
    this.#versions.set(file, { ctimeMs, version });
    return version;
  }
}
