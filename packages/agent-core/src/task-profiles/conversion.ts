// Shared by the agent and the program `profile-converter`.

export const TASK_PROFILE_KINDS = ['cpu', 'heap'] as const;
export type TaskProfileKind = (typeof TASK_PROFILE_KINDS)[number];

/** `cpuprofile` needs the samples in order, which the slices of a task's capture do not have. */
export const TASK_PROFILE_FORMATS = ['pprof', 'collapsed', 'html', 'speedscope'] as const;

/** Microseconds and bytes between samples. The heap is sampled only briefly, so more densely than an agent's. */
export const SAMPLING_INTERVALS = { cpu: 10_000, heap: 60_480 } as const;

/** The exit code with which the converter reports a reason on stderr. */
export const EXIT_REFUSED = 65;
