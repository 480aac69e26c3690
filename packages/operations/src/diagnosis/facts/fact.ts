/** A value that the doctor has collected, or the reason why it could not. */
export type Fact<T> = { readonly value: T } | Missing;

export interface Missing {
  readonly missing: string;
  /** The remedy that the error has suggested, if any. */
  readonly advice?: string;
}

export const valueOf = <T>(fact: Fact<T>): T | undefined => ('value' in fact ? fact.value : undefined);
