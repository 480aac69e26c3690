export const ACL_ERROR_TEXTS = {
  ACL_LAST_MANAGEMENT_TOKEN:
    'this would remove the last management token or binding rule that keeps the region administrable: first create a management token without a TTL',
  ACL_ROLE_GONE: 'ACL role not found',
  ACL_TOKENS_UNKNOWN: (accessor: string) => `Cannot delete nonexistent tokens: ${accessor}`,
} as const;
