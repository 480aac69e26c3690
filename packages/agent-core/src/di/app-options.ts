import type { AgentConfig } from '@steppe/config';
import type { LoadedExtension } from '@steppe/extension';
import { similarWord, SteppeError } from '@steppe/values';
import { strictProblem } from '@steppe/values/internal';
import type { ContainerModule } from 'inversify';
import type { AgentHost } from '../lifecycle/agent-host.js';
import { nodeHost } from '../process/node-process.js';
import type { ModuleEntry } from './wiring/wire-agent.js';

/** The options that the factories of both apps have. */
interface AppOptions {
  readonly modules?: readonly ContainerModule[];
  readonly extensions?: readonly LoadedExtension[];
  readonly host?: AgentHost;
}

export const invalidOptions = (message: string): Error => new SteppeError({ code: 'AGENT_OPTIONS_INVALID' }, message);

/** @param caller - the function that has the options @throws AGENT_OPTIONS_INVALID */
export function checkOptions(caller: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null) throw invalidOptions(`${caller} needs an object with options`);
  for (const [key, value] of Object.entries(options)) {
    if (!known.includes(key)) {
      const similar = similarWord(key, known);
      const hint = similar === undefined ? `it has ${known.join(', ')}` : `did you mean ${similar}?`;
      throw invalidOptions(`${caller} has no option ${key}; ${hint}`);
    }
    const isList = key === 'modules' || key === 'extensions';
    if (isList && !Array.isArray(value ?? [])) throw invalidOptions(`the option ${key} of ${caller} must be a list`);
    const problem = key === 'strict' ? strictProblem(value) : undefined;
    if (problem !== undefined) throw invalidOptions(`${caller}: ${problem}`);
  }
}

/**
 * The host with all extensions, and the modules to load after the built-in ones.
 * @throws AGENT_OPTIONS_INVALID if an extension of the configuration is not loaded, or one is loaded twice
 */
export function additionsOf(
  config: AgentConfig,
  { modules = [], extensions: own = [], host = nodeHost(process, () => Promise.resolve(config)) }: AppOptions,
): { readonly host: AgentHost; readonly added: readonly ModuleEntry[] } {
  const notLoaded = own.findIndex((each: Partial<LoadedExtension> | undefined) => !Array.isArray(each?.modules));
  if (notLoaded >= 0)
    throw invalidOptions(`extensions[${notLoaded}] must be a loaded extension, with a name and modules`);
  const extensions = [...(host.extensions ?? []), ...own];
  const names = extensions.map(({ name }) => name);
  const repeated = names.find((name, at) => names.indexOf(name) !== at);
  if (repeated !== undefined) throw invalidOptions(`extension "${repeated}" is loaded twice`);
  for (const { name, strict } of config.extension) {
    const problem = strictProblem(strict);
    if (problem !== undefined) throw invalidOptions(`extension "${name}": ${problem}`);
  }
  const missing = config.extension.find(({ name }) => !names.includes(name));
  if (missing !== undefined) {
    throw invalidOptions(
      `extension "${missing.name}" is in the configuration, but was not loaded; use the option extensions, or pass on the host that runAgentCommand provides`,
    );
  }
  return {
    host: own.length === 0 ? host : { ...host, extensions },
    added: [
      ...extensions.flatMap((extension) =>
        extension.modules.map((module) => ({
          module,
          origin: `extension "${extension.name}"`,
        })),
      ),
      ...modules.map((module, at) => ({ module, origin: `modules[${at}]` })),
    ],
  };
}
