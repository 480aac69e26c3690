import type { WrittenForm } from '../../wire/job-file-form.js';
import type { AnyWireSchema, WireType } from '../../wire/wire-schema.js';
import { writtenName } from '../file/schema-shapes.js';
import { JOB_WIRE } from '../job.js';
import type { BlockType, ValueType } from './value-type.js';

/** Fields that HCL does not require, but without which no job is valid. */
const ESSENTIAL: Readonly<Record<string, readonly string[]>> = {
  Job: ['TaskGroups'],
  TaskGroup: ['Tasks'],
  Task: ['Driver'],
  TaskArtifact: ['GetterSource'],
  Template: ['DestPath'],
};

let derived: BlockType | undefined;

/** The fields of the job schema that authors can set, which are the same as in HCL. */
export const jobType = (): BlockType => (derived ??= blockType(JOB_WIRE, 'ID'));

/** @param label - the field that is the block's label in HCL */
function blockType({ name, fields }: AnyWireSchema, label?: string): BlockType {
  const settable = Object.values(fields).filter(({ written }) => written?.isJsonOnly !== true);
  const required = settable.filter((field) => field.name === label || field.written?.isRequired === true);
  return {
    kind: 'block',
    name,
    fields: Object.fromEntries(settable.map((field) => [field.name, valueType(field.type, field.written)])),
    required: [...required.map((field) => field.name), ...(ESSENTIAL[name ?? ''] ?? [])],
    hclNames: Object.fromEntries(settable.map((field) => [field.name, writtenName(field)])),
  };
}

function valueType(type: WireType, written: WrittenForm = {}): ValueType {
  const { label, choices } = written;
  switch (type.kind) {
    case 'object':
      return blockType(type.schema, label);
    case 'list':
      return { kind: 'list', of: valueType(type.of, written) };
    case 'map':
      return { kind: 'map', of: valueType(type.of), label };
    case 'text':
    case 'bytes':
      return choices === undefined ? { kind: 'text' } : { kind: 'choice', choices };
    case 'time':
      return { kind: 'integer' };
    default:
      return { kind: type.kind };
  }
}
