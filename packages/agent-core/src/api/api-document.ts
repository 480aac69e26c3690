import type { AnyHttpRoute } from '@steppe/http';
import { buildApiDocument, type ApiDocument } from '@steppe/http/internal';
import { BUILD } from '../identity/build.js';

/**
 * The OpenAPI document of routes, with the versions of this build.
 * @throws an `Error` if two schemas have the same name
 */
export function apiDocument(routes: readonly AnyHttpRoute[]): ApiDocument {
  return buildApiDocument(routes, BUILD);
}
