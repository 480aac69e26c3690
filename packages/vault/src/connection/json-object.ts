import { isObject } from '@steppe/values/internal';

export type JsonObject = Readonly<Record<string, unknown>>;

/** `undefined` for any other text. The error of the parser is dropped, because it quotes the text. */
export function parseJsonObject(text: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
