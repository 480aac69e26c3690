import { AGENT_SCHEMA } from '../schema/agent-schema.js';
import { fieldName, type Block, type Field, type FreeForm, type NamedBlocksField } from '../schema/field.js';
import { formLayer } from '../schema/form-settings.js';
import type { Layer, NamedLayer } from '../schema/layer.js';

/**
 * Keys of the settings in a source that agents ignore, such as `client.gc_parallel_destroys`. A default value counts too:
 * `consul { share_ssl = true }` asks for something that does not happen.
 */
export const ignoredSettings = (layer: Layer): readonly string[] => ignoredIn(layer, AGENT_SCHEMA, '');

function ignoredIn(layer: Layer, schema: Block, path: string): readonly string[] {
  return Object.entries(schema).flatMap(([key, field]) => {
    const value = layer[fieldName(key, field)];
    return value === undefined ? [] : ignoredOf(value, field, `${path}${key}`);
  });
}

function ignoredOf(value: unknown, field: Field, key: string): readonly string[] {
  if (field.hasNoEffect === true) return [key];
  switch (field.kind) {
    case 'block':
      return ignoredIn(value as Layer, field.block, `${key}.`);
    case 'free':
      return ignoredInForm(value, field.contents, key);
    case 'namedBlocks':
      return (value as readonly NamedLayer[]).flatMap((named) => ignoredInNamed(named, field, key));
    default:
      return [];
  }
}

function ignoredInNamed({ name, settings }: NamedLayer, field: NamedBlocksField, key: string): readonly string[] {
  if (field.defaultName !== '' && name !== field.defaultName) return [`${key}.${name}`];
  const { contents = {} } = field;
  const known = Object.hasOwn(contents, name) ? contents[name] : undefined;
  return [
    ...ignoredIn(settings, field.block, `${key}.`),
    ...ignoredInForm(settings['config'], known, `${key}.${name}.config`),
  ];
}

const ignoredInForm = (form: unknown, contents: Block | undefined, key: string): readonly string[] =>
  contents === undefined || form === undefined
    ? []
    : ignoredIn(formLayer(form as FreeForm, contents, key), contents, `${key}.`);
