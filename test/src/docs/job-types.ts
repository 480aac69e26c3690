import { jobType } from '../../../packages/domain/src/job/definition/job-type.js';
import type { BlockType, ValueType } from '../../../packages/domain/src/job/definition/value-type.js';
import { DRIVER_CONFIGS } from '../../../packages/domain/src/job/driver-settings.js';

const HEADER = `// Generated from the job schema and the driver settings. See "Generated pages" in CONTRIBUTING.md.
import type { Duration, Interpolated } from '../string-types.js';

/** The union of each driver's name with its settings. */
export type DriverFields<Configs> = { [Name in keyof Configs]: { Driver: Name; Config: Configs[Name] } }[keyof Configs];

/** A task, whose \`Driver\` selects the type of its \`Config\`. \`Other\` has these two fields for other drivers. */
export type TaskDefinition<Other = never> = TaskFields & (DriverFields<DriverConfigs> | Other);`;
const PLAIN = { text: 'string', scalar: 'string | number | boolean', any: 'unknown' };
const CONVERTED = { integer: 'number', decimal: 'number', flag: 'boolean', duration: 'Duration' };
const WITH_TASKS = new Set(['Job', 'TaskGroup']);

/** The source of the types of `defineJob`, unformatted. */
export function jobTypes(): string {
  const declared = new Map<string, string>();

  function print(type: ValueType, isSetting: boolean): string {
    const orInterpolated = isSetting ? ' | Interpolated' : '';
    switch (type.kind) {
      case 'block':
        return reference(type, isSetting);
      case 'list':
        return `readonly (${print(type.of, isSetting)})[]`;
      case 'oneOrList':
        return `${print(type.of, isSetting)} | ${print({ ...type, kind: 'list' }, isSetting)}`;
      case 'map':
        return `Readonly<Record<string, ${print(type.of, isSetting)}>>`;
      case 'choice':
        return type.choices.map((choice) => `'${choice}'`).join(' | ') + orInterpolated;
      case 'text':
      case 'scalar':
      case 'any':
        return PLAIN[type.kind];
      default:
        return CONVERTED[type.kind] + orInterpolated;
    }
  }

  function body({ name, fields, required = [], hclNames }: BlockType, isSetting: boolean): string {
    const lines = Object.entries(fields)
      .filter(([field]) => name !== 'Task' || (field !== 'Driver' && field !== 'Config'))
      .map(([field, type]) => {
        const hcl = hclNames?.[field];
        const isObvious = hcl === undefined || hcl.replaceAll('_', '') === field.toLowerCase();
        const printed = print(type, isSetting);
        const member = required.includes(field) ? `${field}: ${printed}` : `${field}?: ${printed} | undefined`;
        return `${isObvious ? '' : `/** \`${hcl}\` in HCL. */\n`}${member};\n`;
      });
    return `{\n${lines.join('')}}`;
  }

  function reference(type: BlockType, isSetting: boolean): string {
    const members = body(type, isSetting);
    if (type.name === undefined) return members;
    const name = `${type.name}Definition`;
    const hasTasks = WITH_TASKS.has(type.name);
    const head = hasTasks ? `export interface ${name}<Other = never>` : `interface ${name}`;
    const text = `${type.name === 'Task' ? 'interface TaskFields' : head} ${members}`;
    // A block can have other required fields in another place.
    if ((declared.get(name) ?? text) !== text) return members;
    declared.set(name, text);
    return hasTasks || type.name === 'Task' ? `${name}<Other>` : name;
  }

  reference(jobType(), false);
  const drivers = body({ kind: 'block', fields: DRIVER_CONFIGS, required: Object.keys(DRIVER_CONFIGS) }, true);
  const configs = `/** The settings of the built-in drivers. */\nexport interface DriverConfigs ${drivers}`;
  return [HEADER, configs, ...[...declared.values()].toReversed()].join('\n\n');
}
