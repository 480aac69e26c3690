import { LOG_LEVELS } from '@steppe/runtime';
import { defaultsOf, namedBlocks, nullableBool, secret, string, type ConfigOf } from './field.js';

/** The keys of the `otlp` block. */
export const OTLP_SETTINGS = {
  /** Empty: nothing is sent. */
  endpoint: string(),
  header: namedBlocks({ value: secret() }),
  task_logs: nullableBool(true),
  agent_log_level: string('INFO', { oneOf: LOG_LEVELS }),
  use_proxy: nullableBool(false),
  ca_file: string(),
  ca_path: string(),
  cert_file: string(),
  key_file: string(),
  tls_server_name: string(),
  tls_skip_verify: nullableBool(false),
};

export type OtlpSettings = ConfigOf<typeof OTLP_SETTINGS>;

/** The `otlp` block, which a configuration that was built in code may lack. */
export const otlpSettings = ({ otlp }: { readonly otlp?: Partial<OtlpSettings> | undefined }): OtlpSettings => ({
  ...defaultsOf(OTLP_SETTINGS),
  ...otlp,
});
