// Prints a job for people: for `-output`, and as the source that the servers store beside it. Nothing reads it back.
import type { JobInput } from '@steppe/api';
import { JOB_WIRE, type AnyWireField, type AnyWireSchema, type WireType } from '@steppe/domain';
import { APP_META } from '@steppe/domain/apps/internal';
import { writtenName } from '@steppe/domain/internal';
import { formatDurationMs } from '@steppe/values/internal';
import { attributes, block, named } from './hcl-text.js';

type Fields = Readonly<Record<string, unknown>>;
type Attributes = Parameters<typeof attributes>[0];

/** A job as a request has it. */
export interface JobContent {
  readonly Job: JobInput;
  readonly Submission?: { readonly Source: string; readonly Format: 'hcl2' };
}

/** By the name of a field, or the first key of `meta`. */
const COMMENTS: Readonly<Record<string, string>> = {
  ShutdownDelay: 'Time for clients to notice the deregistration, and for open requests to end.',
  ProgressDeadline: 'The first unhealthy instance fails the deployment.',
  [APP_META.check]: 'A changed check is tried on a canary, and not on all instances at once.',
};

/** A job file implies these. */
const IMPLIED = new Set(['SpecType']);

/** These are constants, which people write without seconds. */
const PAUSES = new Set(['interval', 'max_delay']);

export const withSource = (Job: JobInput): JobContent => ({
  Job,
  Submission: { Source: jobSource(Job), Format: 'hcl2' },
});

/** The fields keep their order. */
export const jobSource = ({ ID, Name: _, ...fields }: JobInput): string =>
  `${named('job', ID ?? '', ...sectionsOf(JOB_WIRE, fields))}\n`;

function sectionsOf(schema: AnyWireSchema, fields: Fields): readonly string[] {
  const sections: string[] = [];
  let adjacent: Attributes = {};
  for (const [key, value] of Object.entries(fields)) {
    const field = Object.values(schema.fields).find(({ name }) => name === key);
    if (field === undefined || value === undefined || value === null || IMPLIED.has(key)) continue;
    const blocks = blocksOf(field, value);
    const own = blocks === undefined ? attributeOf(field, value) : {};
    const comment = COMMENTS[key === 'Meta' ? (Object.keys(value)[0] ?? '') : key];
    if (blocks === undefined && comment === undefined) adjacent = { ...adjacent, ...own };
    else {
      const prefix = comment === undefined ? '' : `# ${comment}\n`;
      sections.push(attributes(adjacent), ...(blocks ?? [attributes(own)]).map((text) => prefix + text));
      adjacent = {};
    }
  }
  return [...sections, attributes(adjacent)];
}

function attributeOf(field: AnyWireField, value: unknown): Attributes {
  const name = writtenName(field);
  if (field.type.kind !== 'duration') return { [name]: value } as Attributes;
  const text = formatDurationMs(Number(value) / 1e6);
  return { [name]: PAUSES.has(name) ? text.replace(/m0s$/, 'm') : text };
}

const schemaOf = (type: WireType): AnyWireSchema | undefined =>
  type.kind === 'object' ? type.schema : 'of' in type ? schemaOf(type.of) : undefined;

/** `undefined` if the field is an attribute. */
function blocksOf(field: AnyWireField, value: object): readonly string[] | undefined {
  const { type, written } = field;
  const [name, schema] = [writtenName(field), schemaOf(type)];
  if (schema === undefined) {
    if (type.kind !== 'map') return undefined;
    const body = attributes(value as Attributes, { isBlock: name === 'header' });
    // Only the keys of an object can be quoted.
    return body === '' ? [] : [block(name === 'env' ? 'env =' : name, body)];
  }
  const all = (type.kind === 'object' ? [value] : Object.values(value)) as readonly Fields[];
  return all.map((each) => {
    if (written?.label === undefined) return block(name, ...sectionsOf(schema, each));
    const { [written.label]: label, ...others } = each;
    return named(name, String(label), ...sectionsOf(schema, others));
  });
}
