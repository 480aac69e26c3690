// The command line and the environment with which the ingress runs Traefik.
import { ACCESS_LOG_SOCKET, CATALOG_SOCKET, PRIVATE_PORT, PROXY_FILE } from './layout.js';
import { DEFAULT_READ_TIMEOUT, type IngressSettings } from './settings.js';

const COMMON = ['--global.checkNewVersion=false', '--log.noColor=true', '--providers.providersThrottleDuration=100ms'];

/** Only the counters of routers are needed. Their histograms cannot be turned off, but can have a single bucket. */
export const COUNTER_ARGUMENTS: readonly string[] = Object.entries({
  manualRouting: true,
  addRoutersLabels: true,
  addEntryPointsLabels: false,
  addServicesLabels: false,
  buckets: 1,
}).map(([name, value]) => `--metrics.prometheus.${name}=${value}`);

const LOGGED_FIELDS = ['RouterName', 'RequestMethod', 'RequestHost', 'RequestPath', 'DownstreamStatus', 'Duration'];

/**
 * The most records of the access log that the proxy queues for export. It sends them all at once, and with its copies
 * the largest record takes about 1 MiB. The proxy keeps 128 MiB for its other work.
 * @param memory - the memory of the proxy, in MiB
 */
export const exportQueueOf = (memory: number): number => Math.min(1_024, Math.max(32, memory - 128));

const requestLogArguments = (queue: number): readonly string[] => [
  '--experimental.otlpLogs=true',
  `--accessLog.otlp.grpc.endpoint=unix:${ACCESS_LOG_SOCKET}`,
  '--accessLog.otlp.grpc.insecure=true',
  // The health check then shows the controller that the log works, also without visitors.
  '--accessLog.addInternals=true',
  `--accessLog.bufferingSize=${Math.floor(queue / 4)}`,
  // Bytes that are not UTF-8 would fail the export of their whole batch. This format replaces them in a record's body.
  '--accessLog.format=json',
  '--accessLog.fields.defaultMode=drop',
  ...LOGGED_FIELDS.map((name) => `--accessLog.fields.names.${name}=keep`),
  // The queue of the log has whole URLs, which could otherwise take 1 MiB each. Node.js has the same limit.
  ...['web', 'websecure', 'private'].map((name) => `--entryPoints.${name}.http.maxHeaderBytes=16384`),
];

/** The environment variables of OpenTelemetry's exporter. Times are in milliseconds, and sizes in records. */
export const requestLogVariables = (queue: number): Record<string, string> => ({
  // Records are lost only if the queue fills between two exports, so a short queue is exported more often.
  OTEL_BLRP_SCHEDULE_DELAY: `${Math.max(5, Math.floor(queue / 20))}`,
  OTEL_BLRP_EXPORT_TIMEOUT: '2000',
  OTEL_BLRP_MAX_QUEUE_SIZE: `${queue}`,
  OTEL_BLRP_MAX_EXPORT_BATCH_SIZE: `${queue}`,
  // The attributes repeat the body with the raw bytes. Older releases ignore the first limit, and the second empties
  // all their values, except one that is a single such byte.
  OTEL_LOGRECORD_ATTRIBUTE_COUNT_LIMIT: '0',
  OTEL_LOGRECORD_ATTRIBUTE_VALUE_LENGTH_LIMIT: '0',
});

export function proxyArguments(settings: IngressSettings, memory: number): readonly string[] {
  const { readTimeout = DEFAULT_READ_TIMEOUT, responseTimeout = '0', trustedProxies = [] } = settings;
  // Without this option, Traefik turns each semicolon in a query into `&`.
  const keepSemicolons = (name: string): string => `--entryPoints.${name}.http.encodeQuerySemicolons=true`;
  const entryPoint = (name: string, port: number): readonly string[] => [
    `--entryPoints.${name}.address=:${port}`,
    `--entryPoints.${name}.transport.respondingTimeouts.readTimeout=${readTimeout}`,
    keepSemicolons(name),
  ];
  return [
    ...COMMON,
    '--entryPoints.web.address=:80',
    keepSemicolons('web'),
    '--entryPoints.web.http.redirections.entryPoint.to=websecure',
    ...entryPoint('websecure', 443),
    '--entryPoints.websecure.asDefault=true',
    ...(trustedProxies.length === 0
      ? []
      : [`--entryPoints.websecure.forwardedHeaders.trustedIPs=${trustedProxies.join()}`]),
    `--serversTransport.forwardingTimeouts.responseHeaderTimeout=${responseTimeout}`,
    // With a short timeout, a request for an instance on a lost node soon goes to another instance.
    '--serversTransport.forwardingTimeouts.dialTimeout=5s',
    // Node.js closes an idle connection after 5 seconds, which would fail a request that is just being sent.
    '--serversTransport.forwardingTimeouts.idleConnTimeout=4s',
    '--providers.nomad.exposedByDefault=false',
    '--providers.nomad.watch=true',
    // After a stream of events has ended, Traefik would list the services without a pause.
    '--providers.nomad.throttleDuration=50ms',
    // The lowest priority lets the router for ACME challenges precede the redirect.
    '--entryPoints.web.http.redirections.entryPoint.priority=1',
    '--entryPoints.websecure.http.tls=true',
    ...entryPoint('private', PRIVATE_PORT),
    '--entryPoints.private.http.middlewares=nodes@file',
    // Short connections make busy callers look up the name again, so they follow a move before the old ingress stops.
    '--entryPoints.private.transport.keepAliveMaxTime=1s',
    '--ping.manualRouting=true',
    `--providers.file.filename=${PROXY_FILE}`,
    `--providers.nomad.endpoint.address=unix://${CATALOG_SOCKET}`,
    // The controller puts 17 characters before the name of a service.
    '--providers.nomad.defaultRule=Host(`{{ normalize .Name | substr 17 -1 }}`)',
    ...(settings.controller?.countsRequests === true ? COUNTER_ARGUMENTS : []),
    ...(settings.requestLog === true ? requestLogArguments(exportQueueOf(memory)) : []),
  ];
}
