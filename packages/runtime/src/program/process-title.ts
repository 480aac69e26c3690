const SHORT_ID_LENGTH = 8;
const MAX_NAME_LENGTH = 40;

/**
 * What process lists show for a helper process of a task, such as `steppe-task web 5f3a9c1e`. Jobs choose the names of
 * tasks, so these are reduced to one short word that a terminal prints as it is.
 */
export function taskProcessTitle(
  helper: string,
  { taskName, allocId }: { readonly taskName: string; readonly allocId: string },
): string {
  const word = (text: string, length: number): string => text.slice(0, length).replace(/[^\p{L}\p{N}_.-]/gu, '_');
  return `steppe-${helper} ${word(taskName, MAX_NAME_LENGTH)} ${word(allocId, SHORT_ID_LENGTH)}`;
}
