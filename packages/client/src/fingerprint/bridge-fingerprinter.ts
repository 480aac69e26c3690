import { bridgesOf, type BridgeOptions } from '../networks/bridge-options.js';
import { runProgram, type RunProgram } from '../host/run-program.js';
import type { Fingerprint, Fingerprinter } from './fingerprinter.js';

export interface BridgeFingerprinterDeps {
  readonly run?: RunProgram;
  readonly isRoot?: boolean;
}

/**
 * The CNI plugins that Nomad uses for bridge networking. Jobs have constraints on them, but Steppe does not need them.
 */
const PLUGINS = ['bridge', 'firewall', 'host-local', 'loopback', 'portmap'];
const PLUGIN_VERSION = '1.0.0';
/**
 * Succeeds if the needed programs exist, this user may configure the network (root in a container may not), and the
 * kernel has the `bridge` module or can load it.
 */
const HAS_ALL = `
command -v ip && command -v nsenter && nft list tables || exit 1
[ -d /sys/module/bridge ] && exit 0
cd "/lib/modules/$(uname -r)" && grep -q "/bridge\\.ko" modules.builtin modules.dep`;

/** Advertises bridge networking if the agent can create network namespaces. */
export class BridgeFingerprinter implements Fingerprinter {
  readonly name = 'bridge';
  readonly #options: BridgeOptions;
  readonly #run: RunProgram;
  readonly #isRoot: boolean;

  constructor(
    options: BridgeOptions = {},
    { run = runProgram, isRoot = process.getuid?.() === 0 }: BridgeFingerprinterDeps = {},
  ) {
    this.#options = options;
    this.#run = run;
    this.#isRoot = isRoot;
  }

  async fingerprint(): Promise<Fingerprint> {
    const isEquipped = this.#isRoot && (await this.#run('sh', ['-c', HAS_ALL]).then(isDone, isNotDone));
    return isEquipped ? offeredBridge(this.#options) : { attributes: {} };
  }
}

const isDone = (): boolean => true;

/** A probe that was killed or could not be started says nothing about the machine, so the fingerprint fails. */
function isNotDone(error: NodeJS.ErrnoException): boolean {
  const isInterrupted = (error.code ?? 'ENOENT') !== 'ENOENT';
  if (isInterrupted) throw new Error(`cannot probe for bridge networking: ${error.message.split(': ').at(-1)}`);
  return false;
}

/** The fingerprint of a node that supports bridge networking. */
export const offeredBridge = ({ hairpinMode = false, ...options }: BridgeOptions): Fingerprint => ({
  attributes: {
    'nomad.bridge.hairpin_mode': `${hairpinMode}`,
    ...Object.fromEntries(PLUGINS.map((name) => [`plugins.cni.version.${name}`, PLUGIN_VERSION])),
  },
  resources: {
    interfaces: [
      {
        mode: 'bridge',
        device: bridgesOf(options).ofEngine.name,
        macAddress: '',
        speedMbits: 0,
        addresses: [],
      },
    ],
  },
});
