# One Redis server whose backups are dumps. Its node needs Redis 7 or newer, and the variable nomad/jobs/redis a password.
job "redis" {
  group "db" {
    volume "data" {
      type   = "host"
      source = "redis"
      sticky = true # The server never starts on another volume of that name.
    }
    meta {
      steppe_private_ports = "redis"
    }
    network {
      port "redis" { static = 6379 }
    }
    service {
      name     = "redis"
      provider = "nomad"
      port     = "redis"
      check {
        type     = "tcp"
        interval = "5s"
        timeout  = "2s"
      }
    }

    # This task makes a restored dump the base of the append-only log, because Redis would ignore it elsewhere.
    task "steppe-load" {
      driver = "exec"
      lifecycle {
        hook = "prestart"
      }
      config {
        command = "/bin/sh"
        args = ["-ec", <<-END
          cd /data
          if [ -d appendonlydir ] || [ ! -e steppe.dump ]; then exit 0; fi
          redis-check-rdb steppe.dump
          mkdir -p new
          cp steppe.dump new/restored.rdb
          echo 'file restored.rdb seq 1 type b' > new/appendonly.aof.manifest
          mv new appendonlydir
        END
        ]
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
      kill_timeout = "30s"
      config {
        command = "redis-server"
        args    = ["${NOMAD_SECRETS_DIR}/redis.conf"]
      }
      action "steppe-save" {
        command = "redis-cli"
        args    = ["-s", "/tmp/redis.sock", "--rdb", "-"]
      }
      template {
        destination          = "secrets/redis.conf"
        error_on_missing_key = true
        # A dump that is sent without a file would end with a marker, which Redis cannot load.
        data = <<-END
          bind {{ env "NOMAD_IP_redis" }}
          unixsocket /tmp/redis.sock
          requirepass {{ with nomadVar "nomad/jobs/redis" }}{{ .password.Value | printf "%q" }}{{ end }}
          dir /data
          appendonly yes
          repl-diskless-sync no
        END
      }
      secret "db" {
        provider = "nomad"
        path     = "nomad/jobs/redis"
      }
      env {
        REDISCLI_AUTH = "${secret.db.password}"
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
