# An HTTP proxy in front of the shop. Its list of instances follows the registry.
job "proxy" {
  group "proxy" {
    constraint {
      attribute = "${node.class}"
      value     = "main"
    }

    network {
      # With `static = 80`, the proxy would always have the same port.
      port "http" {}
    }

    service {
      name     = "proxy"
      provider = "nomad"
      port     = "http"

      check {
        type     = "http"
        path     = "/-/instances"
        interval = "5s"
        timeout  = "2s"

        check_restart {
          limit = 3
          grace = "10s"
        }
      }
    }

    task "proxy" {
      driver = "node"

      config {
        module = "${meta.examples}/shop/proxy.mjs"
        run    = "function"
      }

      # The task gets SIGHUP after each change, and reads the list again.
      template {
        destination   = "local/instances.json"
        data          = <<-EOT
          [{{ range $i, $_ := nomadService "shop" }}{{ if $i }}, {{ end }}"{{ .Address }}:{{ .Port }}"{{ end }}]
        EOT
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "0s"
        wait {
          min = "1s"
          max = "5s"
        }
      }

      shutdown_delay = "1s"

      resources {
        cpu    = 100
        memory = 128
      }
    }
  }
}
