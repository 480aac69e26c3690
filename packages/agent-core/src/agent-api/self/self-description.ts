import { encodeAgentConfig, type AgentConfig } from '@steppe/config';
import { encodeMember, type Member } from '@steppe/domain';
import { ZERO_MEMBER } from '@steppe/domain/internal';
import type { LoadedExtension } from '@steppe/extension';
import { collectByKey } from '@steppe/runtime';
import { JsonSnapshot } from '@steppe/values';
import { BUILD, REVISION } from '../../identity/build.js';
import type { StatsSection } from '../../stats/stats-section.js';

interface SelfDescriptionDeps {
  /** Returns the current configuration. */
  readonly config: () => AgentConfig;
  /** Returns this server's gossip member; `undefined` without the server role. */
  readonly member: () => Member | undefined;
  readonly sections: readonly StatsSection[];
  readonly extensions?: readonly LoadedExtension[] | undefined;
}

/** Encodes an agent's configuration (with redacted secrets), extensions, gossip member and statistics. */
export class SelfDescription {
  readonly #deps: SelfDescriptionDeps;
  readonly #sections: ReadonlyMap<string, StatsSection>;
  #shared: JsonSnapshot | undefined;
  #encoded: { readonly config: AgentConfig; readonly snapshot: JsonSnapshot } | undefined;

  constructor(deps: SelfDescriptionDeps) {
    this.#deps = deps;
    this.#sections = collectByKey('StatsSection', deps.sections, (section) => section.name);
  }

  /** Requests in the same event loop turn share one result, because they are simultaneous. */
  snapshot(): JsonSnapshot {
    if (this.#shared === undefined) {
      this.#shared = this.#read();
      setImmediate(() => (this.#shared = undefined));
    }
    return this.#shared;
  }

  #read(): JsonSnapshot {
    const member = this.#deps.member();
    const { extensions = [] } = this.#deps;
    return new JsonSnapshot({
      config: this.#config(),
      ...(extensions.length > 0 && { extensions: extensions.map(encodeExtension) }),
      member: member === undefined ? ZERO_MEMBER : encodeMember(member),
      stats: Object.fromEntries(
        [...this.#sections]
          .map(([name, section]) => [name, section.read()] as const)
          .filter(([, values]) => Object.keys(values).length > 0),
      ),
    });
  }

  /** The configuration is encoded again only when it changes. */
  #config(): JsonSnapshot {
    const config = this.#deps.config();
    if (this.#encoded?.config === config) return this.#encoded.snapshot;
    const snapshot = new JsonSnapshot(
      encodeAgentConfig(config, { version: BUILD.apiVersion, metadata: BUILD.metadata, revision: REVISION }),
    );
    this.#encoded = { config, snapshot };
    return snapshot;
  }
}

/** The settings of an extension are left out, because they may contain secrets. */
const encodeExtension = ({ name, module, package: from }: LoadedExtension): Readonly<Record<string, string>> => ({
  Name: name,
  Module: module,
  ...(from !== undefined && { Package: from.name, Version: from.version }),
});
