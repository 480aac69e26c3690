import { Validator, type OutputUnit } from '@cfworker/json-schema';
import { Components } from '../openapi/components.js';
import type { Shape } from '../openapi/json-schema.js';

/** Keywords whose error only says that a part of the value has another error. */
const CONTAINERS: ReadonlySet<string> = new Set(['$ref', 'properties', 'additionalProperties', 'items', 'anyOf']);

/** @returns a function that describes the first mismatch between a JSON value and the shape */
export function shapeValidator(shape: Shape): (value: unknown) => string | undefined {
  const components = new Components('#/$defs/');
  const root = components.plain(shape);
  // The library annotates its schema, which may share frozen parts with the route.
  const validator = new Validator(structuredClone({ ...root, $defs: components.schemas }), '2020-12');
  return (value) => {
    try {
      const { errors } = validator.validate(value);
      const error = errors.find(({ keyword }) => !CONTAINERS.has(keyword)) ?? errors[0];
      return error === undefined ? undefined : describe(error);
    } catch (error) {
      // The library percent-encodes the path of each field.
      if (error instanceof URIError) return 'the name of a field is not valid Unicode';
      throw error;
    }
  };
}

function describe({ instanceLocation, keyword, error }: OutputUnit): string {
  const path = decodeURIComponent(instanceLocation).split('/').slice(1).join('.');
  const problem = keyword === 'false' ? 'unknown field' : error.replace(/^Instance /, '').replace(/\.$/, '');
  return path === '' ? problem : `${path}: ${problem}`;
}
