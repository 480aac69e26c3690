/** Metrics emitted by this package. */
export const VAULT_METRICS = {
  /** Counter: logins that failed. */
  loginFailed: 'client.vault.login_error',
  /** Counter: renewals of tokens that failed, for any reason. */
  renewalFailed: 'client.vault.renew_token_error',
  /** Counter: renewals that Vault refused, after which the task needs a new token. */
  renewalRefused: 'client.vault.renew_token_failure',
} as const;
