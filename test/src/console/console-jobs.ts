/** A task that runs a shell script. */
const task = (
  script: string,
  { memory = 32, more = '' }: { readonly memory?: number | string; readonly more?: string } = {},
): string => `
    task "program" {
      driver       = "raw_exec"
      kill_timeout = "1s"
      config {
        command = "/bin/sh"
        args    = ["-c", ${JSON.stringify(script)}]
      }
      resources {
        cpu    = 20
        memory = ${memory}
      }
      ${more}
    }`;

interface Service {
  /** What its tasks print first. */
  readonly greeting?: string;
  readonly count?: number;
  /** New allocations of an update that wait for its promotion. */
  readonly canaries?: number;
  /** Megabytes, or an expression. */
  readonly memory?: number | string;
}

/** A service whose tasks print a greeting, write a file and run until they are stopped. */
export const serviceJob = (
  name: string,
  { greeting = 'hello', count = 1, canaries = 0, memory = 32 }: Service = {},
): string => `
job "${name}" {
  group "app" {
    count = ${count}
    update {
      canary           = ${canaries}
      min_healthy_time = "0s"
    }
    ${task(`echo ${greeting}; echo careful >&2; echo kept > local/notes.txt; exec sleep 1000`, { memory })}
  }
}`;

/** A service that no node has enough memory for. */
const TOO_BIG = `
job "too-big" {
  group "memory" {
    ${task('exec sleep 1000', { memory: 9_000_000 })}
  }
}`;

const CRASH = `
job "crash" {
  type = "batch"
  group "once" {
    restart {
      attempts = 0
      mode     = "fail"
    }
    reschedule {
      attempts  = 0
      unlimited = false
    }
    ${task('echo broken; exit 3')}
  }
}`;

/** A job that is dispatched with a payload. */
const RESIZE = `
job "resize" {
  type = "batch"
  parameterized {
    payload       = "optional"
    meta_required = ["size"]
  }
  group "work" {
    ${task('cat local/image', { more: 'dispatch_payload { file = "image" }' })}
  }
}`;

/** Answers requests to the port of its group. */
const SERVER = `require('node:http').createServer((_, reply) => reply.end('open')).listen(process.env.NOMAD_PORT_http, process.env.NOMAD_IP_http)`;

/** A service with a health check, an action and notes for its readers. */
const SHOP = `
job "shop" {
  ui {
    description = "Sells <b>tea</b>."
    link {
      label = "Handbook"
      url   = "https://example.com/shop"
    }
    link {
      label = "Trap"
      url   = "javascript:alert(1)"
    }
  }
  group "app" {
    network {
      port "http" {}
    }
    service {
      name     = "shop"
      port     = "http"
      provider = "nomad"
      tags     = ["green"]
      check {
        type     = "http"
        path     = "/"
        interval = "1s"
        timeout  = "1m"
      }
    }
    ${task(`exec ${process.execPath} -e "${SERVER}"`, {
      more: `
      action "greet" {
        command = "/bin/echo"
        args    = ["good day"]
      }`,
    })}
  }
}`;

/** Jobs in every state that operators meet. */
export const JOBS: readonly string[] = [serviceJob('web', { count: 2 }), TOO_BIG, CRASH, RESIZE, SHOP];
