# One PostgreSQL server whose backups are dumps. Its node needs PostgreSQL 14 or newer from a Debian or Ubuntu package.
locals {
  path = "${join(":", formatlist("/usr/lib/postgresql/%d/bin", range(20, 13)))}:/usr/bin:/bin"
}

job "postgres" {
  group "db" {
    volume "data" {
      type   = "host"
      source = "postgres"
      sticky = true # The server never starts on another volume of that name.
    }
    meta {
      steppe_private_ports = "sql"
    }
    network {
      port "sql" { static = 5432 }
    }
    service {
      name     = "postgres"
      provider = "nomad"
      port     = "sql"
      check {
        type     = "tcp"
        interval = "5s"
        timeout  = "2s"
      }
    }

    # This task creates the data directory, with the content of a restored dump if there is one.
    task "steppe-load" {
      driver = "exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/bin/bash"
        args = ["-eo", "pipefail", "-c", <<-END
          if [ -d /data/db ]; then exit; fi
          rm -rf /data/new
          initdb /data/new -U postgres -A trust --locale=C.UTF-8
          if [ -e /data/steppe.dump ]; then
            pg_ctl start -D /data/new -o "-h '' -k /tmp"
            sed '0,/^CREATE ROLE postgres;$/{//d}' /data/steppe.dump | psql -h /tmp -U postgres -q -v ON_ERROR_STOP=1
            pg_ctl stop -D /data/new -t 3600
          fi
          mv /data/new /data/db
        END
        ]
      }
      env {
        PATH = local.path
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      resources {
        memory = 512
      }
    }

    task "server" {
      driver       = "exec"
      kill_signal  = "SIGINT" # This signal does not wait for clients.
      kill_timeout = "30s"
      config {
        command = "/bin/sh"
        args    = ["-c", "exec postgres -D /data/db -h $NOMAD_IP_sql -k /tmp --hba_file=$NOMAD_TASK_DIR/pg_hba.conf"]
      }
      action "steppe-save" {
        command = "pg_dumpall"
      }
      # Only commands in this task reach the socket. The network needs a password.
      template {
        destination = "local/pg_hba.conf"
        data        = "local all all trust\nhost all all all scram-sha-256\n"
      }
      env {
        PATH   = local.path
        PGHOST = "/tmp"
        PGUSER = "postgres"
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      resources {
        memory = 512
      }
    }
  }
}
