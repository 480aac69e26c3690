/** Something that was found out, or the reason why it was not. */
export type Fact<T> = { readonly value: T } | Missing;

export interface Missing {
  readonly missing: string;
  /** What to change, if the error says so. */
  readonly advice?: string;
}

export const valueOf = <T>(fact: Fact<T>): T | undefined => ('value' in fact ? fact.value : undefined);
