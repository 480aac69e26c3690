import { DYNAMIC_VOLUME_WIRE, parseJsonFile } from '@steppe/domain/internal';
import type { CsiVolumeSpec } from '@steppe/domain/csi/internal';
import { isJsonDocument } from '@steppe/hcl/internal';
import { goQuote } from '@steppe/values';
import { oneLine, withErrorPrefix } from '@steppe/values/internal';
import type { CliIo } from '../shared/cli-io.js';
import { jsonField } from '../shared/json-field.js';
import { readText } from '../shared/read-input.js';
import { requireName, type NamedBody } from '../shared/spec-file.js';
import { parseCsiVolumeFile } from '../specification/csi-volume-file.js';
import { parseVolumeHcl } from '../specification/parse-volume-hcl.js';

type VolumeFile =
  | { readonly type: 'csi'; readonly volume: CsiVolumeSpec }
  | { readonly type: 'host'; readonly volume: NamedBody };

/** Reads a file, or standard input for `-`, and prints its warnings. */
export async function readVolumeFile(path: string, io: CliIo, { isJson = false } = {}): Promise<VolumeFile> {
  const text = await readText(path, io);
  return withErrorPrefix(`Error reading volume from ${path}: `, async () => {
    if (text.trim() === '') throw new Error('it is empty');
    const json = isJson || isJsonDocument(text) ? parseJsonFile(text) : undefined;
    const csi = parseCsiVolumeFile(text);
    if (csi !== undefined) {
      for (const warning of csi.warnings) io.writeError(`Warning: ${oneLine(`${path}: ${warning}`)}\n`);
      if (csi.volume.id === '') throw new Error('it has no id');
      return { type: 'csi', volume: csi.volume };
    }
    // The JSON of a host volume has either the fields of the API or the keys of HCL.
    const hasApiFields = jsonField(json, 'Name') !== undefined;
    return { type: 'host', volume: requireName(hasApiFields ? json : parseHostVolume(text)) };
  });
}

function parseHostVolume(text: string): unknown {
  const { type, volume } = parseVolumeHcl(text);
  if (type !== 'host') throw new Error(`its type must be "host" or "csi", got ${goQuote(type)}`);
  return DYNAMIC_VOLUME_WIRE.encode(volume);
}
