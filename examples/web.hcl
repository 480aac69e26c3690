# A web service: runs two instances, each on its own port, which the scheduler chooses.
job "web" {
  type = "service"

  group "app" {
    count = 2

    network {
      port "http" {}
    }

    restart {
      attempts = 3
      interval = "1m"
      delay    = "2s"
      mode     = "delay"
    }

    task "server" {
      driver = "node"

      config {
        # `npm start` sets this variable to the directory of the examples.
        module = "${meta.examples}/web.mjs"
        run    = "function"
        args   = ["Hello"]
      }

      kill_timeout = "10s"

      resources {
        cpu    = 100
        memory = 128
      }
    }
  }
}
