/** Both have the label `step`: `login`, `auth-url` or `complete-auth`. */
export const LOGIN_METRICS = {
  /** Requests for known auth methods; labels `auth_method`, and `result`: `ok`, `failed` or `overloaded`. */
  requests: 'nomad.acl.logins',
  /** The time until the reply, with the wait for a turn and for the provider. */
  seconds: 'nomad.acl.login_seconds',
} as const;
