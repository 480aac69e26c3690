import { CSI_VOLUME_SPEC_WIRE, type CsiVolumeSpec } from '@steppe/domain/csi/internal';
import { parseHcl1, type Hcl1Object } from '@steppe/hcl';
import { syntaxError, type Hcl1SyntaxDetail } from '@steppe/hcl/internal';
import { goQuote, isSteppeError, type SteppeError } from '@steppe/values';
import { readBlock, type BlockRule, type JsonBlock } from './block-reader.js';
import { textKey, VOLUME_RULE } from './volume-rule.js';

export interface CsiVolumeFile {
  readonly volume: CsiVolumeSpec;
  readonly warnings: readonly string[];
}

const TOPOLOGIES: BlockRule = {
  keys: {},
  blocks: {
    topology: { json: 'Items', isList: true, block: { keys: { segments: { json: 'Segments', kind: 'textMap' } } } },
  },
};

/** Files repeat either `topology` or the block around it. */
const topologiesOf = (blocks: unknown): readonly unknown[] =>
  Array.isArray(blocks) ? blocks.flatMap((block: JsonBlock) => block['Items'] ?? []) : [];

const RULE = {
  keys: {
    ...VOLUME_RULE.keys,
    external_id: textKey('ExternalID'),
    snapshot_id: textKey('SnapshotID'),
    clone_id: textKey('CloneID'),
    capacity_min: { json: 'RequestedCapacityMin', kind: 'size' },
    capacity_max: { json: 'RequestedCapacityMax', kind: 'size' },
    secrets: { json: 'Secrets', kind: 'textMap' },
    context: { json: 'Context', kind: 'textMap' },
  },
  blocks: {
    ...VOLUME_RULE.blocks,
    mount_options: {
      json: 'MountOptions',
      block: { keys: { fs_type: textKey('FSType'), mount_flags: { json: 'MountFlags', kind: 'textList' } } },
    },
    topology_request: {
      json: 'RequestedTopologies',
      block: {
        keys: {},
        blocks: {
          required: { json: 'Required', isList: true, block: TOPOLOGIES },
          preferred: { json: 'Preferred', isList: true, block: TOPOLOGIES },
        },
        finish: ({ Required, Preferred }) => ({ Required: topologiesOf(Required), Preferred: topologiesOf(Preferred) }),
      },
    },
  },
} as const satisfies BlockRule;

/**
 * Reads a volume file in HCL or its JSON form. Unknown top-level keys are only warned about, because Nomad ignores them.
 * @returns `undefined` unless its type is `csi`
 * @throws HCL_SYNTAX with line and column, and without values, which may be secret
 */
export function parseCsiVolumeFile(source: string): CsiVolumeFile | undefined {
  const document = parseWithoutExcerpts(source);
  if (!isCsi(document)) return undefined;
  const warnings: string[] = [];
  const entries = document.entries.filter(({ key, value, at }) => {
    if (Object.hasOwn(RULE.keys, key) || Object.hasOwn(RULE.blocks, key)) return value.kind !== 'null';
    warnings.push(`At ${at.line}:${at.column}: unknown key ${goQuote(key)} is ignored`);
    return false;
  });
  const { Type: _, ...block } = readBlock({ ...document, entries }, RULE, 'the file');
  return { volume: CSI_VOLUME_SPEC_WIRE.decode(block, 'Volume'), warnings };
}

const CSI_ONLY_KEYS: ReadonlySet<string> = new Set(['external_id', 'secrets', 'context', 'mount_options']);

/** A file without a type is that of a host volume, whose parser would only call these keys unknown. */
function isCsi({ entries }: Hcl1Object): boolean {
  const type = entries.find(({ key }) => key.toLowerCase() === 'type')?.value;
  if (type?.kind === 'string' && type.text.toLowerCase() === 'csi') return true;
  const stray = entries.find(({ key }) => CSI_ONLY_KEYS.has(key));
  if (stray !== undefined) throw syntaxError((type ?? stray).at, `a file with ${stray.key} needs the type "csi"`);
  return false;
}

function parseWithoutExcerpts(source: string): Hcl1Object {
  try {
    return parseHcl1(source);
  } catch (error) {
    if (!isSyntaxError(error)) throw error;
    const { at, problem } = error.detail;
    if (problem.startsWith('Unknown token')) throw syntaxError(at, 'expected a value; strings need double quotes');
    if (problem.startsWith("key '")) throw syntaxError(at, "expected '=' or '{' after a key");
    throw error;
  }
}

const isSyntaxError = (error: unknown): error is SteppeError<Hcl1SyntaxDetail> => isSteppeError(error, 'HCL_SYNTAX');
