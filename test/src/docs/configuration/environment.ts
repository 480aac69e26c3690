/** The environment variables that agents read, and their effects. */
export const ENVIRONMENT: readonly (readonly [names: string, effect: string])[] = [
  [
    'CONSUL_HTTP_ADDR CONSUL_HTTP_AUTH CONSUL_CACERT CONSUL_CLIENT_CERT CONSUL_CLIENT_KEY CONSUL_HTTP_SSL_VERIFY',
    '`address`, `auth`, `ca_file`, `cert_file`, `key_file` and `verify_ssl` of `consul`, unless a file or a flag sets them.',
  ],
  [
    'CONSUL_HTTP_TOKEN_FILE CONSUL_HTTP_TOKEN',
    '`consul.token`, unless a file or a flag sets it. The token file takes precedence; a new token in it needs a restart.',
  ],
  [
    'CONSUL_HTTP_SSL',
    'With `true`, `True`, `TRUE`, `t`, `T` or `1`, Consul is reached with TLS, even with `ssl = false`. A value that is no boolean stops the start.',
  ],
  [
    'CONSUL_CAPATH CONSUL_TLS_SERVER_NAME',
    'A directory of CAs, if Consul has no CA file, and the name that its certificate must have.',
  ],
  [
    'VAULT_NAMESPACE VAULT_CLIENT_CERT VAULT_CLIENT_KEY VAULT_TLS_SERVER_NAME VAULT_SKIP_VERIFY',
    '`namespace`, `cert_file`, `key_file`, `tls_server_name` and `tls_skip_verify` of `vault`, unless a file or a flag sets them.',
  ],
  [
    'VAULT_CACERT VAULT_CACERT_BYTES VAULT_CAPATH',
    'The CAs of Vault as a file, a PEM text or a directory. The first that is set applies, unless `vault` has `ca_file` or `ca_path`.',
  ],
  [
    'VAULT_AGENT_ADDR VAULT_ADDR VAULT_TOKEN',
    'Only for `steppe setup vault`. An agent warns about these, and about other variables of Consul and Vault that it ignores, such as `VAULT_PROXY_ADDR`.',
  ],
  ['DOCKER_HOST DOCKER_API_VERSION', 'Address and API version of the engine, if `plugin "docker"` has no `endpoint`.'],
  [
    'DOCKER_TLS_VERIFY DOCKER_CERT_PATH',
    'With both set, that engine is reached with `ca.pem`, `cert.pem` and `key.pem` of this directory.',
  ],
  ['CONTAINER_HOST', 'Address of Podman, if `plugin "podman"` has no `socket_path`.'],
  ['HTTPS_PROXY NO_PROXY', 'HTTP proxy for connections to etcd, and the hosts that bypass it; loopback always does.'],
  [
    'SSL_CERT_FILE SSL_CERT_DIR NODE_EXTRA_CA_CERTS',
    "Select [the system's CAs](../operating/certificates.md#the-systems-cas), also for artifact downloads.",
  ],
  ['PATH', 'Where the agent looks for etcd, system tools and the commands of tasks.'],
  ['HOME', 'Where artifact downloads look for `.netrc` and `.aws/credentials`.'],
  [
    'NETRC AWS_REGION AWS_PROFILE AWS_SHARED_CREDENTIALS_FILE',
    'Reach artifact downloads, like proxy variables and AWS keys, only if `client.artifact.set_environment_variables` names them.',
  ],
  [
    'NOTIFY_SOCKET',
    'Set by [systemd](../operating/systemd.md); the agent then reports when it is ready, reloading or stopping.',
  ],
  [
    'INVOCATION_ID',
    'Set by systemd. With this or `NOTIFY_SOCKET`, a client agent that stops asks whether the machine is shutting down.',
  ],
  [
    'STEPPE_DETAILED_EXIT_CODES',
    'With `1`, an agent that fails [exits with 2](../operating/agents.md#signals) instead of 1.',
  ],
  [
    'NOMAD_CLIENT_INTRO_TOKEN',
    '`client.intro_token`, even if a file or a flag sets it. `STEPPE_` may replace `NOMAD_`.',
  ],
  ['NOMAD_LICENSE NOMAD_LICENSE_PATH', 'Set keys that have no effect. `STEPPE_` may replace `NOMAD_`.'],
];
