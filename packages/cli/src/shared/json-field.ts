/** A field of a JSON value for which the API has no type; `undefined` if the value is not an object or lacks it. */
export const jsonField = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null ? Reflect.get(value, name) : undefined;
