export interface Outage {
  readonly title: string;
}

/** Why the console's data is not current; `undefined` if it is. */
export const useOutage = (): Outage | undefined => undefined;
