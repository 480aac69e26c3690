import { wildcardMatcher } from '@steppe/values/internal';
import type { Environment } from '@steppe/runtime/internal';

/** These describe the machine: its programs, locale, proxies, CAs and container engine. */
const isKept = anyOf(`
  PATH HOME USER LOGNAME TMPDIR TZ LANG LANGUAGE LC_* JAVA_HOME LD_LIBRARY_PATH NODE_OPTIONS
  HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY http_proxy https_proxy all_proxy no_proxy
  SSL_CERT_FILE SSL_CERT_DIR NODE_EXTRA_CA_CERTS NODE_USE_SYSTEM_CA GIT_SSL_CAINFO GIT_SSL_CAPATH
  XDG_RUNTIME_DIR XDG_CONFIG_HOME DBUS_SYSTEM_BUS_ADDRESS CONTAINER_HOST
  DOCKER_HOST DOCKER_API_VERSION DOCKER_CERT_PATH DOCKER_CONFIG DOCKER_TLS DOCKER_TLS_VERIFY`);

/** An agent would act on these, but in a shell they are usually meant for the administrator's own commands. */
const isSetting = anyOf(`
  CONSUL_HTTP_* CONSUL_CACERT CONSUL_CAPATH CONSUL_CLIENT_CERT CONSUL_CLIENT_KEY CONSUL_TLS_SERVER_NAME
  VAULT_NAMESPACE VAULT_CACERT* VAULT_CAPATH VAULT_CLIENT_CERT VAULT_CLIENT_KEY VAULT_TLS_SERVER_NAME VAULT_SKIP_VERIFY
  AWS_* NETRC GIT_SSH GIT_SSH_COMMAND GIT_CONFIG_COUNT
  NOMAD_CLIENT_INTRO_TOKEN STEPPE_CLIENT_INTRO_TOKEN`);

interface AgentEnvironment {
  readonly env: Environment;
  /** Names of the variables that were left out, and would have configured the agent. */
  readonly droppedSettings: readonly string[];
}

/** Selects the variables of the administrator's shell that an agent in the background gets. */
export function agentEnvironment(shell: Environment): AgentEnvironment {
  return {
    env: Object.fromEntries(Object.entries(shell).filter(([name]) => isKept(name))),
    droppedSettings: Object.keys(shell)
      .filter((name) => isSetting(name))
      .toSorted(),
  };
}

function anyOf(patterns: string): (name: string) => boolean {
  const matchers = patterns
    .trim()
    .split(/\s+/)
    .map((pattern) => wildcardMatcher(pattern));
  return (name) => matchers.some((matches) => matches(name));
}
