/** Lets root act with another user's rights. @param action - must be synchronous, because the whole process changes its user */
export function asUser<Result>(user: number, group: number, action: () => Result): Result {
  const [groups, ownGroup] = [process.getgroups?.() ?? [], process.getegid?.() ?? 0];
  try {
    process.setgroups?.([group]);
    process.setegid?.(group);
    process.seteuid?.(user);
    return action();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(ownGroup);
    process.setgroups?.(groups);
  }
}
