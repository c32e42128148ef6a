variable "stop_after" { default = "30s" }

job "postgres" {
  group "db" {
    # A node that has lost the servers stops the database, and only then does another one start it.
    disconnect {
      stop_on_client_after = var.stop_after
    }

    task "postgres" {
      driver = "docker"
      config {
        image = "postgres:16"
      }
      resources {
        cpu    = 1000
        memory = 2048
      }
    }
  }
}
