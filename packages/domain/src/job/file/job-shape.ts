import { ofType, TEXT, type AttributeShape, type BlockShape } from '@steppe/hcl';
import { BOOL } from '@steppe/hcl/internal';
import type { AnyWireSchema } from '../../wire/wire-schema.js';
import { AFFINITY_WIRE, CONSTRAINT_WIRE } from '../constraint.js';
import { JOB_WIRE } from '../job.js';
import { SCALING_WIRE } from '../scaling.js';
import { SECRET_WIRE, VAULT_WIRE } from '../secrets.js';
import { TASK_GROUP_WIRE } from '../task-group.js';
import { TASK_WIRE } from '../task.js';
import { SchemaShapes, withoutArgument, type ShapeChange } from './schema-shapes.js';

/** `KEY = X` instead of `operator = KEY` and `value = X`. */
export const SHORT_FORMS = [
  'version',
  'semver',
  'regexp',
  'set_contains',
  'set_contains_any',
  'set_contains_all',
] as const;
/** `KEY = X` instead of `operator = KEY` and `attribute = X`. */
export const SHORT_TARGET_FORMS = ['is_set', 'is_not_set', 'distinct_property'] as const;

const TEXT_KEY = ofType(TEXT);

const withKeys =
  (names: readonly string[], others: Readonly<Record<string, AttributeShape>> = {}): ShapeChange =>
  (shape) => ({
    attributes: { ...shape.attributes, ...Object.fromEntries(names.map((name) => [name, TEXT_KEY])), ...others },
    blocks: shape.blocks,
  });

/** `vault` and `secret` blocks of a job or a group apply to all of its tasks. */
const withInherited: ShapeChange = (shape, shapes) => ({
  ...shape,
  blocks: {
    ...shape.blocks,
    vault: { shape: shapes.of(VAULT_WIRE) },
    secret: { shape: withoutArgument(shapes.of(SECRET_WIRE), 'name'), labels: ['name'], isRepeated: true },
  },
});

const CHANGES = new Map<AnyWireSchema, ShapeChange>([
  [CONSTRAINT_WIRE, withKeys([...SHORT_FORMS, ...SHORT_TARGET_FORMS], { distinct_hosts: ofType(BOOL) })],
  [AFFINITY_WIRE, withKeys(SHORT_FORMS)],
  [TASK_GROUP_WIRE, withInherited],
  [
    TASK_WIRE,
    (shape, shapes): BlockShape => {
      const { scaling } = shape.blocks;
      return scaling === undefined
        ? shape
        : {
            ...shape,
            blocks: { ...shape.blocks, scaling: { ...scaling, shape: shapes.of(SCALING_WIRE), isRepeated: false } },
          };
    },
  ],
  [
    JOB_WIRE,
    (shape, shapes): BlockShape => {
      const inherited = withInherited(shape, shapes);
      const task = { shape: withoutArgument(shapes.of(TASK_WIRE), 'name'), labels: ['name'], isRepeated: true };
      return { ...inherited, blocks: { ...inherited.blocks, task } };
    },
  ],
]);

/** Permitted contents of a `job` block. */
export const JOB_SHAPE: BlockShape = new SchemaShapes(CHANGES).of(JOB_WIRE);
