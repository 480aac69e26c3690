export const ACL_ERROR_TEXTS = {
  ACL_ROLE_GONE: 'ACL role not found',
  ACL_TOKENS_UNKNOWN: (accessor: string) => `Cannot delete nonexistent tokens: ${accessor}`,
} as const;
