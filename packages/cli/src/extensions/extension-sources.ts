import { defaultAgentConfig, diskFiles, withSettings, type Layer } from '@steppe/config';
import { readSources } from '@steppe/config/internal';
import type { ExtensionSource } from '@steppe/extension/internal';
import { strictProblem } from '@steppe/values/internal';
import { isAbsolute, parse } from 'node:path';

/**
 * The extensions at one path of `STEPPE_EXTENSIONS`: a module, or a configuration file or directory with `extension` blocks.
 * @throws if it is relative, unreadable or has no extensions
 */
export function extensionSources(path: string): readonly ExtensionSource[] {
  // Otherwise the current directory, which may be anybody's, would decide what code runs.
  if (!isAbsolute(path)) throw new Error(`${path} is not an absolute path`);
  const { name, ext } = parse(path);
  if (/^\.[cm]?js$/.test(ext)) return [{ name, module: path, config: {} }];
  const layers = readSources([path], diskFiles).sources.map(
    ({ layer }): Layer => ({ extension: layer['extension'] ?? [] }),
  );
  let config = defaultAgentConfig();
  for (const layer of layers) config = withSettings(config, layer);
  const blocks = config.extension;
  if (blocks.length === 0) throw new Error(`${path} has no extension block`);
  for (const block of blocks) {
    const problem = strictProblem(block.strict);
    if (problem !== undefined) throw new Error(`${path}: extension "${block.name}": ${problem}`);
  }
  return blocks.map((block) => ({ ...block, config: Object.fromEntries(Object.entries(block.config ?? {})) }));
}
