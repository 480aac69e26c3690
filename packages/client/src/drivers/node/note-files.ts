/**
 * The names, in a task's `secrets` directory, under which the preload leaves notes for the agent. A note is the target of a
 * symlink, which is written at once, has a small limit, and cannot block its reader.
 */
export const NOTE_FILES = { call: '.node-call', end: '.node-end', listen: '.node-listen' } as const;
