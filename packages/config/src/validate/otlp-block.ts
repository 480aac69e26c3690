import { parseLogLevel } from '@steppe/runtime';
import { isDeepStrictEqual } from 'node:util';
import type { AgentConfig } from '../schema/agent-schema.js';
import { otlpSettings, type OtlpSettings } from '../schema/otlp-settings.js';

const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const OWN_HEADER = /^(?:content-(?:type|encoding|length)|transfer-encoding)$/i;

type Problem = readonly [key: string, message: string];

const problem = (key: string, text: string): Problem => [`otlp.${key}`, `otlp.${key} ${text}`];

/** Refuses settings with which no request could succeed. The messages quote nothing that may be a secret. */
export function otlpProblem(config: AgentConfig): Problem | undefined {
  const { endpoint, header, certFile, keyFile } = otlpSettings(config);
  if (endpoint === '') return undefined;
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:') {
    return problem('endpoint', 'must be a URL with http or https, such as "https://collector.example.com:4318"');
  }
  if (url.username !== '' || url.password !== '') {
    return problem('endpoint', 'must have no credentials: put them into a block header "Authorization"');
  }
  if ((certFile === '') !== (keyFile === '')) return problem('cert_file', 'and otlp.key_file must be set together');
  return header.map(headerProblem).find((each) => each !== undefined);
}

function headerProblem({ name, value }: OtlpSettings['header'][number]): Problem | undefined {
  if (!HEADER_NAME.test(name)) return problem('header', 'needs the name of an HTTP header as its label');
  if (OWN_HEADER.test(name)) return problem('header', `"${name}" is set by the agent`);
  return /^[ -~]+$/.test(value.reveal()) ? undefined : problem('header', `"${name}" needs a value of printable ASCII`);
}

export function otlpWarnings(config: AgentConfig): readonly string[] {
  const otlp = otlpSettings(config);
  const { endpoint, caFile, caPath, certFile, tlsServerName, tlsSkipVerify } = otlp;
  if (endpoint === '') {
    return isDeepStrictEqual(otlp, otlpSettings({}))
      ? []
      : ['WARNING: The otlp block has no effect without an endpoint.'];
  }
  const hasTls = [caFile, caPath, certFile, tlsServerName, tlsSkipVerify].some(Boolean);
  const hasSource = (otlp.taskLogs && config.client.enabled) || parseLogLevel(otlp.agentLogLevel) !== 'off';
  return [
    hasTls &&
      /^http:/i.test(endpoint) &&
      'otlp has TLS settings, but logs travel in plain text. Use https:// in otlp.endpoint.',
    caFile !== '' && caPath !== '' && 'otlp.ca_path has no effect together with otlp.ca_file.',
    !hasSource && 'The otlp block has no effect: this agent sends neither task logs nor its own.',
  ].flatMap((warning) => (warning === false ? [] : [`WARNING: ${warning}`]));
}
