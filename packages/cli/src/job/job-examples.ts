/** The blocks that new users need, with explanations. */
const LONG = `# An example job. "steppe job plan" shows what it would change, "steppe job run" runs it.
job "example" {
  # "service" jobs run until they are stopped, "batch" jobs until they finish; "system" and "sysbatch" do so on every node.
  type = "service"

  # Datacenters where the job may run; by default all.
  # datacenters = ["dc1"]

  # The job only runs on nodes that meet all constraints.
  # constraint {
  #   attribute = "\${attr.kernel.name}"
  #   value     = "linux"
  # }

  # How a new version replaces the old one.
  update {
    max_parallel     = 1
    min_healthy_time = "10s"
    healthy_deadline = "3m"
    auto_revert      = false
  }

  # All tasks of a group run on the same node.
  group "clock" {
    count = 1

    # Ports for the tasks. Without "static", the node chooses a free port.
    network {
      port "http" {}
    }

    # A failed task is first restarted on the same node, then rescheduled.
    restart {
      attempts = 2
      interval = "30m"
      delay    = "15s"
      mode     = "fail"
    }

    task "tick" {
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "while true; do echo \\"$GREETING, it is $(date)\\"; sleep 10; done"]
      }

      # References such as \${node.unique.name} are resolved on the node that runs the task.
      env {
        GREETING = "Hello from \${node.unique.name}"
      }

      # MHz and MB.
      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
`;

const SHORT = `job "example" {
  group "clock" {
    task "tick" {
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "while true; do date; sleep 10; done"]
      }
    }
  }
}
`;

const CONNECT = `# Two services of a service mesh: "dashboard" reaches "api" through sidecar proxies. The mesh requires Consul.
job "countdash" {
  group "api" {
    network {
      mode = "bridge"
    }

    service {
      name = "count-api"
      port = "9001"

      connect {
        sidecar_service {}
      }
    }

    task "web" {
      driver = "docker"

      config {
        image = "hashicorpdev/counter-api:v3"
      }
    }
  }

  group "dashboard" {
    network {
      mode = "bridge"

      port "http" {
        static = 9002
        to     = 9002
      }
    }

    service {
      name = "count-dashboard"
      port = "http"

      connect {
        sidecar_service {
          proxy {
            upstreams {
              destination_name = "count-api"
              local_bind_port  = 8080
            }
          }
        }
      }
    }

    task "dashboard" {
      driver = "docker"

      env {
        COUNTING_SERVICE_URL = "http://\${NOMAD_UPSTREAM_ADDR_count_api}"
      }

      config {
        image = "hashicorpdev/counter-dashboard:v3"
      }
    }
  }
}
`;

const SHORT_CONNECT = CONNECT.replace(/^#.*\n/, '');

/** An example job file. */
export function exampleJob({
  isShort,
  hasConnect,
}: {
  readonly isShort: boolean;
  readonly hasConnect: boolean;
}): string {
  if (hasConnect) return isShort ? SHORT_CONNECT : CONNECT;
  return isShort ? SHORT : LONG;
}
