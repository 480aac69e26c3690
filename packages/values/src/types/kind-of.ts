/** Describes a value in a message without showing its content: `a string`, `NaN`, `an instance of Map`. */
export function kindOf(value: unknown): string {
  if (value === undefined || value === null || (typeof value === 'number' && !Number.isFinite(value)))
    return String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (Array.isArray(value)) return 'an array';
  const type = (Reflect.getPrototypeOf(value)?.constructor as { readonly name: string } | undefined)?.name;
  return type === undefined || type === '' || type === 'Object' ? 'an object' : `an instance of ${type}`;
}
