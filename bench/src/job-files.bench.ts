// Measures parsing of job files of different sizes, from text to the JSON of the job, compared with the `yaml` package, which only
// parses the same job as YAML. Also measures how long it takes to reject a file that is nested too deeply.
import { parseJobFile } from '@steppe/domain';
import { parse, stringify } from 'yaml';
import { median, table } from './statistics.js';

/** Number of groups. Each has two tasks and takes about 1.3 kB. */
const SIZES = [75, 750, 7_500];
const ROUNDS = 9;
const DEPTH = 10_000;
/** For 100 kB, milliseconds. */

const task = (n: number): string => `
    task "server-${n}" {
      driver = "docker"
      config {
        image = "registry.example/web:1.\${var.minor}"
        args  = ["--port", "\${NOMAD_PORT_http}", "--level=\${upper("info")}"]
      }
      env {
        REGION = var.region
      }
      template {
        destination = "local/app.conf"
        data        = <<-EOT
          listen {{ env "NOMAD_PORT_http" }};
          root /srv/\${var.region};
        EOT
      }
      resources {
        cpu    = 500
        memory = 256
      }
    }`;

const group = (n: number): string => `
  group "web-${n}" {
    count = ${n % 5} + 1
    network {
      port "http" {
        to = 8080
      }
    }
    service {
      name = "web-${n}"
      port = "http"
      check {
        type     = "http"
        path     = "/health"
        interval = "10s"
        timeout  = "2s"
      }
    }${task(1)}${task(2)}
  }`;

const fileOf = (groups: number): string =>
  `variables {\n  region = "eu"\n  minor = 4\n}\njob "big" {${Array.from({ length: groups }, (_, n) => group(n)).join('')}\n}\n`;

/** Median time of a call after a warm-up, milliseconds. */
function timed(work: () => unknown): number {
  work();
  return median(
    Array.from({ length: ROUNDS }, () => {
      const begun = performance.now();
      work();
      return performance.now() - begun;
    }),
  );
}

export function run(): string {
  // Lets the JavaScript engine compile the parser.
  for (let n = 0; n < 400; n += 1) parseJobFile(fileOf(10));
  const rows = SIZES.map((groups) => {
    const file = fileOf(groups);
    const kilobytes = file.length / 1_000;
    const { job, error } = parseJobFile(file);
    if (job === undefined) throw new Error(error);
    const ms = timed(() => parseJobFile(file));
    const asYaml = groups > 1_000 ? undefined : stringify(job);
    const yamlMs = asYaml === undefined ? undefined : timed(() => parse(asYaml) as unknown);
    const per100Kb = (ms / kilobytes) * 100;
    return [
      `${kilobytes.toFixed(0)} kB`,
      `${ms.toFixed(1)} ms`,
      `${per100Kb.toFixed(1)} ms`,
      yamlMs === undefined ? '–' : `${(ms / yamlMs).toFixed(2)} × yaml`,
    ];
  });
  const deep = `job "deep" {\n  meta = ${'['.repeat(DEPTH)}\n}`;
  const rejectMs = timed(() => parseJobFile(deep));
  rows.push([`${DEPTH} levels of brackets`, `${rejectMs.toFixed(1)} ms`, '–', '–']);
  return table(['job file', 'time', 'per 100 kB', 'baseline'], rows);
}
