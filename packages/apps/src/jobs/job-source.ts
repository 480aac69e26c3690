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

/** What differs between the sources of apps and of the ingress. */
export interface SourceStyle {
  /** By the name of a field, or by the first key of `meta`, with `=` if its value is empty. An empty one only sets the field apart. */
  readonly comments: Readonly<Record<string, string>>;
  /** Fields that a job file implies. */
  readonly implied: readonly string[];
  /** Constant durations, which people write without seconds. */
  readonly inMinutes: readonly string[];
  /** Maps that are written as objects, because only their keys can be quoted. */
  readonly objects: readonly string[];
}

const APP_STYLE: SourceStyle = {
  comments: {
    ShutdownDelay: 'Time for clients to notice the deregistration, and for open requests to end.',
    ProgressDeadline: 'The first unhealthy instance fails the deployment.',
    [APP_META.check]: 'A changed check is tried on a canary, and not on all instances at once.',
  },
  implied: ['SpecType'],
  inMinutes: ['interval', 'max_delay'],
  objects: ['env'],
};

export const withSource = (Job: JobInput, style = APP_STYLE): JobContent => ({
  Job,
  Submission: { Source: jobSource(Job, style), Format: 'hcl2' },
});

/** The fields keep their order. */
export const jobSource = ({ ID, ...fields }: JobInput, style = APP_STYLE): string =>
  `${named('job', ID ?? '', ...sectionsOf(JOB_WIRE, { ...fields, Name: null }, style))}\n`;

function sectionsOf(schema: AnyWireSchema, fields: Fields, style: SourceStyle): readonly string[] {
  const sections: string[] = [];
  let adjacent: Attributes = {};
  for (const [key, value] of Object.entries(fields)) {
    const field = Object.values(schema.fields).find(({ name }) => name === key);
    if (field === undefined || value === undefined || value === null || style.implied.includes(key)) continue;
    const blocks = blocksOf(field, value, style);
    const own = blocks === undefined ? attributeOf(field, value, style) : {};
    const comment = style.comments[key === 'Meta' ? firstKeyOf(value) : key];
    if (blocks === undefined && comment === undefined) adjacent = { ...adjacent, ...own };
    else {
      const prefix = comment ? `# ${comment}\n` : '';
      sections.push(attributes(adjacent), ...(blocks ?? [attributes(own)]).map((text) => prefix + text));
      adjacent = {};
    }
  }
  return [...sections, attributes(adjacent)];
}

function firstKeyOf(meta: object): string {
  const [key = '', value] = Object.entries(meta)[0] ?? [];
  return value === '' ? `${key}=` : key;
}

function attributeOf(field: AnyWireField, value: unknown, style: SourceStyle): Attributes {
  const name = writtenName(field);
  if (field.type.kind !== 'duration') return { [name]: value } as Attributes;
  const text = formatDurationMs(Number(value) / 1e6);
  return { [name]: style.inMinutes.includes(name) ? text.replace(/m0s$/, 'm') : text };
}

const schemaOf = (type: WireType): AnyWireSchema | undefined =>
  type.kind === 'object' ? type.schema : 'of' in type ? schemaOf(type.of) : undefined;

/** `undefined` if the field is an attribute. */
function blocksOf(field: AnyWireField, value: object, style: SourceStyle): readonly string[] | undefined {
  const { type, written } = field;
  const [name, schema] = [writtenName(field), schemaOf(type)];
  if (schema === undefined) {
    if (type.kind !== 'map') return undefined;
    const body = attributes(value as Attributes, { isBlock: name === 'header' });
    return body === '' ? [] : [block(style.objects.includes(name) ? `${name} =` : name, body)];
  }
  const all = (type.kind === 'object' ? [value] : Object.values(value)) as readonly Fields[];
  return all.map((each) => {
    if (written?.label === undefined) return block(name, ...sectionsOf(schema, each, style));
    const { [written.label]: label, ...others } = each;
    return named(name, String(label), ...sectionsOf(schema, others, style));
  });
}
