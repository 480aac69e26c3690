export const NODE_ERROR_TEXTS = {
  NODE_AMBIGUOUS: (nodes: string) => `several nodes match, so give the ID of one: ${nodes}`,
  NODE_DRAINING: "can not set node's scheduling eligibility to eligible while it is draining",
  NODE_INTRODUCTION_REFUSED: (cause: string) => `Permission denied: ${cause}`,
  NODE_NOT_FOUND: 'node not found',
} as const;
