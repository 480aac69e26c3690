import { Callout } from '../../parts/callout.js';

/** Likely mistakes that the server has found in what was saved last. */
export function SaveWarnings({ warnings }: { readonly warnings: readonly string[] }) {
  if (warnings.length === 0) return null;
  return (
    <Callout tone="warning" isAlert title="Saved, with warnings">
      {warnings.map((warning) => (
        <p key={warning}>{warning}</p>
      ))}
    </Callout>
  );
}
