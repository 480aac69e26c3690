import type { Line } from './line-buffer.js';

/** The text of a line in its colours. */
export function LineText({ of: { spans, isRemark } }: { readonly of: Line }) {
  return (
    <span class={isRemark ? 'line-text remark' : 'line-text'}>
      {spans.map(({ text, style }, at) =>
        style === '' ? (
          text
        ) : (
          <span key={at} class={style}>
            {text}
          </span>
        ),
      )}
    </span>
  );
}
