import type { JobSubmission } from '@steppe/api';
import type { Attribute } from '@steppe/hcl';
import { parseBody, SourceText } from '@steppe/hcl';
import { parseJobFile } from '@steppe/domain';

/** Flags for `job run` that set the variables of a submitted job to the same values, one per variable. */
export function flagsOfSubmission({ Source, Format, VariableFlags, Variables }: JobSubmission): readonly string[] {
  if (Format === 'json') return ['-json'];
  const { declared } = parseJobFile(Source);
  const values = new Map<string, string>();
  const source = new SourceText('variables', Variables);
  for (const attribute of parseBody(source).body.attributes) {
    const type = declared.get(attribute.name)?.type;
    const isPlain = type === undefined || type.kind === 'text' || type.kind === 'number';
    values.set(attribute.name, valueOf(attribute, source, isPlain));
  }
  for (const [name, value] of Object.entries(VariableFlags ?? {})) values.set(name, value);
  return [...values].filter(([name]) => declared.has(name)).map(([name, value]) => `-var=${name}=${value}`);
}

/** Value for `-var`: plain text for string variables, otherwise the HCL expression. */
function valueOf({ value }: Attribute, source: SourceText, isPlain: boolean): string {
  if (isPlain && value.kind === 'literal' && value.value.kind === 'text') return value.value.text;
  return source.text.slice(value.start, value.end);
}
