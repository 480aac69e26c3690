# A system job: runs one task on every node, in a thread of the supervisor instead of its own process.
job "watch" {
  type = "system"

  group "watch" {
    task "machine" {
      driver = "node"

      config {
        module    = "${meta.examples}/watch.mjs"
        run       = "function"
        args      = ["10"]
        isolation = "thread"
      }

      resources {
        cpu    = 50
        memory = 64
      }
    }
  }
}
