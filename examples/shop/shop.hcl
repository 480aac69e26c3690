# The shop: a database, and two instances of a web service that uses it.
job "shop" {
  group "database" {
    network {
      port "db" {}
    }

    # The stock moves along when the database gets another allocation on this node, or when its node is drained.
    ephemeral_disk {
      size    = 200
      migrate = true
      sticky  = true
    }

    constraint {
      attribute = "${node.class}"
      value     = "main"
    }

    # The node removes a service from the registry this long before it stops the tasks.
    shutdown_delay = "3s"

    service {
      name     = "shop-database"
      provider = "nomad"
      port     = "db"

      check {
        type     = "tcp"
        interval = "5s"
        timeout  = "2s"
      }
    }

    task "stock" {
      driver = "node"

      config {
        module = "${meta.examples}/shop/database.mjs"
        run    = "function"
      }

      template {
        destination   = "secrets/settings.json"
        perms         = "0600"
        data          = <<-EOT
          { "password": {{ with nomadVar "nomad/jobs/shop" }}{{ .password | toJSON }}{{ end }} }
        EOT
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "1s"
        wait {
          min = "1s"
          max = "5s"
        }
      }

      # steppe action -job shop -group database -task stock show
      action "show" {
        command = "/bin/sh"
        args    = ["-c", "cat \"$NOMAD_ALLOC_DIR/data/stock.json\""]
      }

      resources {
        cpu    = 100
        memory = 128
      }
    }
  }

  group "web" {
    count = 2

    constraint {
      distinct_hosts = true
    }

    # A new version replaces one instance after the other.
    update {
      max_parallel     = 1
      min_healthy_time = "5s"
      healthy_deadline = "1m"
    }

    restart {
      attempts = 3
      interval = "1m"
      delay    = "1s"
      mode     = "delay"
    }

    network {
      port "http" {}
    }

    shutdown_delay = "3s"

    service {
      name     = "shop"
      provider = "nomad"
      port     = "http"

      check {
        type     = "http"
        path     = "/health"
        interval = "5s"
        timeout  = "2s"

        # Restarts an instance that has not answered three times in a row.
        check_restart {
          limit = 3
          grace = "10s"
        }
      }
    }

    task "server" {
      driver = "node"

      config {
        module = "${meta.examples}/shop/web.mjs"
        run    = "function"
      }

      template {
        destination   = "secrets/settings.json"
        perms         = "0600"
        data          = <<-EOT
          {
            "password": {{ with nomadVar "nomad/jobs/shop" }}{{ .password | toJSON }}{{ end }},
            "database": "{{ range nomadService "shop-database" }}http://{{ .Address }}:{{ .Port }}{{ end }}"
          }
        EOT
        change_mode   = "signal"
        change_signal = "SIGHUP"
        splay         = "1s"
        wait {
          min = "1s"
          max = "5s"
        }
      }

      resources {
        cpu    = 100
        memory = 128
      }
    }
  }
}
