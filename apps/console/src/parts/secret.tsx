/** A value that is masked until the user reveals it. The mask hides its length. */
export function Secret({ text, isShown }: { readonly text: string; readonly isShown: boolean }) {
  if (!isShown)
    return (
      <span aria-label="hidden" role="img" class="quiet">
        {'•'.repeat(8)}
      </span>
    );
  if (text === '') return <span class="quiet">empty</span>;
  return <span class="text">{text}</span>;
}
