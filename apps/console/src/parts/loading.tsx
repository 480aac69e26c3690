/** A skeleton of what is being loaded. */
export function Loading() {
  return (
    <div class="loading" aria-busy="true">
      <span class="unseen">Loading…</span>
      <i />
      <i />
      <i />
    </div>
  );
}
