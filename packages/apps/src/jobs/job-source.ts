// This module prints a job as HCL, for `-output` and as the source that the servers store with the job. Only people
// read that text.
import type { JobInput } from '@steppe/api';
import { JOB_WIRE, type AnyWireField, type AnyWireSchema, type WireType } from '@steppe/domain';
import { APP_META } from '@steppe/domain/apps/internal';
import { writtenName } from '@steppe/domain/internal';
import { formatDurationMs } from '@steppe/values/internal';
import { attributes, block, named } from './hcl-text.js';

type Fields = Readonly<Record<string, unknown>>;
type Attributes = Parameters<typeof attributes>[0];

/** A job and its source, as a request to register it contains them. */
export interface JobContent {
  readonly Job: JobInput;
  readonly Submission?: { readonly Source: string; readonly Format: 'hcl2' };
}

/** The formatting choices that differ between the jobs of apps and the job of the ingress. */
export interface SourceStyle {
  /**
   * The comments to print above fields. A key is a field's name, or the first key of a `meta` block, followed by `=` if
   * its value is empty. An empty comment only puts blank lines around the field.
   */
  readonly comments: Readonly<Record<string, string>>;
  /** The fields that are left out, because a job file implies them. */
  readonly implied: readonly string[];
  /** The durations that are written without seconds, such as `1m`. */
  readonly inMinutes: readonly string[];
  /** The maps that are written as objects instead of blocks, because only an object's keys can be quoted. */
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

/** Prints a job as HCL, with its fields in their given order. */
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

/** Prints a field as blocks, or returns `undefined` if the field is an attribute. */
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
