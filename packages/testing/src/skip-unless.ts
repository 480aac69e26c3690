type Declare = (title: string, ...rest: readonly unknown[]) => void;
type Skip = Declare & { each(...table: readonly unknown[]): Declare };

/**
 * Returns Jest's `test` or `describe` if a condition holds. Otherwise returns its `skip`, which appends the reason to the title
 * for the summary of `npm test`.
 * @param reason - the same words for the same cause; for a missing program, `NAME is not installed`
 */
export function skipUnless<Block extends { readonly skip: unknown }>(
  block: Block,
  condition: boolean,
  reason: string,
): Block['skip'] {
  if (condition) return block;
  const skip = block.skip as Skip;
  const withReason =
    (declare: Declare): Declare =>
    (title, ...rest) =>
      declare(`${title} (skipped: ${reason})`, ...rest);
  return Object.assign(withReason(skip), { each: (...table: readonly unknown[]) => withReason(skip.each(...table)) });
}
