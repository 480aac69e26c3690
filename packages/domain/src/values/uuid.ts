const UUID = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/i;

/** Whether a string has the form of a UUID, in any letter case. The version is not checked. */
export function isUuid(text: string): boolean {
  return UUID.test(text);
}
