/** Text from a node in one line of limited width. Its tooltip has all of it. */
export function Clipped({ children }: { readonly children: string }) {
  return (
    <span class="node-text" title={children}>
      {children}
    </span>
  );
}
