import { compareBytes, errorMessage } from '@steppe/values';
import { parseHcl1 } from '@steppe/hcl';
import { dirname, join, resolve } from 'node:path';
import { configError } from '../errors.js';
import { AGENT_SCHEMA } from '../schema/agent-schema.js';
import { decodeDocument } from '../schema/decode.js';
import type { Layer, NamedLayer } from '../schema/layer.js';
import type { ConfigFiles } from './config-files.js';
import { withoutMisplacedKeys } from './misplaced-keys.js';

/** A file and its settings. */
interface ConfigSource {
  readonly file: string;
  readonly layer: Layer;
}

export interface ReadSources {
  readonly sources: readonly ConfigSource[];
  readonly warnings: readonly string[];
}

/**
 * Reads files and directories in the given order. From a directory, reads the `*.hcl` and `*.json` files directly inside in byte
 * order of their names, except editors' temporary files; a directory without any causes a warning.
 * @throws CONFIG_UNREADABLE, CONFIG_FILE_INVALID naming path and file; the cause names line and key
 */
export function readSources(paths: readonly string[], files: ConfigFiles): ReadSources {
  const warnings: string[] = [];
  const sources = paths.flatMap((path) => {
    const found = filesOf(path, files);
    if (found.length === 0) warnings.push(`No configuration loaded from ${path}`);
    return found.map((file) => ({ file, layer: readFile(path, file, files, warnings) }));
  });
  return { sources, warnings };
}

function filesOf(path: string, files: ConfigFiles): readonly string[] {
  try {
    if (!files.isFolder(path)) return [path];
    return files
      .listFiles(path)
      .filter((name) => /\.(hcl|json)$/.test(name) && !isLeftover(name))
      .toSorted(compareBytes)
      .map((name) => join(path, name));
  } catch (error) {
    throw configError(
      { code: 'CONFIG_UNREADABLE', path },
      `Error loading configuration from ${path}: ${errorMessage(error)}`,
      error,
    );
  }
}

/** Temporary files of editors: `x~` of Vim, `.#x` and `#x#` of Emacs. */
const isLeftover = (name: string): boolean => name.endsWith('~') || name.startsWith('.#') || /^#.*#$/.test(name);

function readFile(path: string, file: string, files: ConfigFiles, warnings: string[]): Layer {
  const warn = (problem: string): void => void warnings.push(`WARNING: Ignoring a setting of ${file}: ${problem}`);
  try {
    const document = withoutMisplacedKeys(parseHcl1(files.readFile(file)), warn);
    return withExtensionDirectories(decodeDocument(document, AGENT_SCHEMA, file, warn), file);
  } catch (error) {
    const message = `Error loading configuration from ${path}: Error loading ${file}: ${errorMessage(error)}`;
    throw configError({ code: 'CONFIG_FILE_INVALID', path, file }, message, error);
  }
}

/** Makes the modules of `extension` blocks relative to the file that names them. */
function withExtensionDirectories(layer: Layer, file: string): Layer {
  const blocks = layer['extension'] as readonly NamedLayer[] | undefined;
  if (blocks === undefined) return layer;
  const extension = blocks.map(({ name, settings }) => {
    const { module = '', directory = '' } = settings as { readonly module?: string; readonly directory?: string };
    const located = module === '' && directory === '' ? {} : { directory: resolve(dirname(file), directory) };
    return { name, settings: { ...settings, ...located } };
  });
  return { ...layer, extension };
}
