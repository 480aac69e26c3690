/** Parameters of both pprof routes. */
export const PROFILE_QUERY = {
  seconds: { type: 'integer', description: 'Duration of a CPU profile or trace.' },
  debug: { type: 'integer', description: 'Returns text instead of a file, unless it is 0.' },
  gc: { type: 'integer', description: 'Collects garbage before a heap profile, unless it is 0.' },
} as const;
