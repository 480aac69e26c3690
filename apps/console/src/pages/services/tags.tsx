const MAX_SHOWN = 4;

/** The first tags of a service; the others are behind their count. */
export function Tags({ of: tags }: { readonly of: readonly string[] }) {
  if (tags.length === 0) return null;
  const chips = (some: readonly string[]) =>
    some.map((tag, index) => (
      <span key={index} class="service-tag" title={tag}>
        {tag}
      </span>
    ));
  return (
    <div class="service-tags">
      {chips(tags.slice(0, MAX_SHOWN))}
      {tags.length <= MAX_SHOWN ? null : (
        <details>
          <summary>{tags.length - MAX_SHOWN} more</summary>
          <div class="service-tags">{chips(tags.slice(MAX_SHOWN))}</div>
        </details>
      )}
    </div>
  );
}
