/**
 * Contribution point: a section of the `stats` in `GET /v1/agent/self`. Called for each request, so it must be fast; an
 * error fails the request. If two sections have the same name, the agent does not start.
 */
export interface StatsSection {
  /** Name of the section. */
  readonly name: string;
  /** All values are strings, even numbers, because clients do not decode anything else. An empty section is left out. */
  read(): Readonly<Record<string, string>>;
}
