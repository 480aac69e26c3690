/** The log message for a mistake that would be an error in strict mode. */
export const TOLERATED = 'tolerating a mistake of an extension';

/** The mode that `defineExtension` has recorded on an extension; `undefined` if it has chosen none. */
export function declaredStrictness(extension: object): boolean | undefined {
  const strict: unknown = Reflect.get(extension, 'strict');
  return typeof strict === 'boolean' ? strict : undefined;
}
