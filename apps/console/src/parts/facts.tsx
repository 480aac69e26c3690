import type { ComponentChildren } from 'preact';

/** A property. It is omitted if its value is `undefined`. */
export type Fact = readonly [name: string, value: ComponentChildren];

/** Properties in columns, or in one line. */
export function Facts({ of: facts, isInline = false }: { readonly of: readonly Fact[]; readonly isInline?: boolean }) {
  return (
    <dl class={isInline ? 'page-facts' : 'facts'}>
      {facts
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
