import { JOB_WIRE, type WireSchema } from '@steppe/domain';
import type { BlockShape, ContentShape } from '@steppe/hcl';

/** The shapes are internal to their package, so they are loaded from its build. */
const internal = (file: string): Promise<unknown> =>
  import(new URL(`../../../packages/domain/dist/job/file/${file}.js`, import.meta.url).href);

type Field = WireSchema<unknown>['fields'][string];

export const { JOB_SHAPE } = (await internal('job-shape')) as { readonly JOB_SHAPE: BlockShape };
const { writtenName } = (await internal('schema-shapes')) as { readonly writtenName: (field: Field) => string };

export const hasKeys = (shape: ContentShape): shape is BlockShape => typeof shape !== 'string' && 'attributes' in shape;

/** A block with arbitrary names, such as `meta`, is one key. So is a task without a group, whose keys are the usual ones. */
function keysOfFile(shape: ContentShape, path: string): readonly string[] {
  if (!hasKeys(shape) || path === 'job.task') return [path];
  return [
    ...Object.keys(shape.attributes).map((name) => `${path}.${name}`),
    ...Object.entries(shape.blocks).flatMap(([name, inner]) => keysOfFile(inner.shape, `${path}.${name}`)),
  ];
}

/** These keep their names in JSON, such as `job.Stop`. */
function keysOnlyOfJson({ fields }: Pick<WireSchema<unknown>, 'fields'>, path: string): readonly string[] {
  return Object.values(fields).flatMap((field) => {
    if (field.written?.isJsonOnly === true) return [`${path}.${field.name}`];
    const type = 'of' in field.type ? field.type.of : field.type;
    return type.kind === 'object' ? keysOnlyOfJson(type.schema, `${path}.${writtenName(field)}`) : [];
  });
}

/** Every key that a job can set, in a job file or in JSON. */
export const JOB_SCHEMA_KEYS: readonly string[] = [
  ...new Set([...keysOfFile(JOB_SHAPE, 'job'), ...keysOnlyOfJson(JOB_WIRE, 'job')]),
];

/** The keys of the schema that an entry of the table stands for: itself, or with `.*` all keys below a block. */
export const expandJobKey = (entry: string): readonly string[] =>
  JOB_SCHEMA_KEYS.filter((key) => (entry.endsWith('.*') ? key.startsWith(entry.slice(0, -1)) : key === entry));
