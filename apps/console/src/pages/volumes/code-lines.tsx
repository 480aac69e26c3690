/** The value of a fact that has several lines; `undefined` for none. */
export const lines = (texts: readonly string[]) =>
  texts.length === 0
    ? undefined
    : texts.map((text) => (
        <code key={text} class="own-line">
          {text}
        </code>
      ));

export const pairTexts = (pairs: Readonly<Record<string, string>> | null | undefined): readonly string[] =>
  Object.entries(pairs ?? {}).map(([name, value]) => `${name} = ${value}`);
