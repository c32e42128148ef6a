# Each release stops for ten minutes.
variable "release" { type = string }
job "edge" {
  group "proxy" {
    shutdown_delay = "10m" # a long kill_timeout does the same
    update {
      canary           = 1
      auto_promote     = true
      min_healthy_time = "1s"
    }
    task "proxy" {
      driver = "raw_exec"
      env { RELEASE = var.release }
      config {
        command = "/bin/sleep"
        args    = ["9000"]
      }
    }
    service {
      name     = "edge"
      provider = "nomad"
    }
  }
}
