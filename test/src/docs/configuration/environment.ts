/** The environment variables that agents read, and their effects. */
export const ENVIRONMENT: readonly (readonly [names: string, effect: string])[] = [
  ['CONSUL_HTTP_ADDR CONSUL_HTTP_TOKEN', '`consul.address` and `consul.token`, unless a file or a flag sets them.'],
  ['VAULT_NAMESPACE', '`vault.namespace`, unless a file or a flag sets it.'],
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
