# This valid service job uses most blocks, so that a mutated value is the job's only error.
job "NAME" {
  meta { owner = "shop" }

  constraint {
    attribute = "${attr.kernel.name}"
    operator  = "regexp"
    value     = "lin.*"
  }
  affinity {
    attribute = "${node.datacenter}"
    value     = "dc1"
    weight    = 50
  }
  spread {
    attribute = "${node.datacenter}"
    weight    = 50
    target "dc1" { percent = 100 }
  }

  group "group" {
    update {
      canary           = 1
      auto_promote     = true
      min_healthy_time = "1ms"
      health_check     = "task_states"
    }
    restart {
      attempts = 2
      interval = "1m"
      delay    = "1s"
    }
    reschedule {
      delay          = "5s"
      delay_function = "exponential"
      max_delay      = "1m"
      unlimited      = true
    }
    migrate { max_parallel = 1 }
    disconnect { lost_after = "1h" }
    ephemeral_disk { size = 10 }
    scaling { max = 5 }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      provider = "nomad"
      port     = "http"
      tags     = ["public"]
      check {
        type     = "http"
        path     = "/"
        interval = "5s"
        timeout  = "1s"
        header { Accept = ["text/plain"] }
        check_restart { grace = "1h" }
      }
    }

    task "main" {
      driver       = "raw_exec"
      kill_timeout = "1s"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo hello; exec sleep 3600"]
      }
      env { VERSION = "SERIAL" }
      identity { env = true }
      template {
        destination = "local/settings"
        data        = "{{ env \"VERSION\" }}"
      }
      action "greet" {
        command = "/bin/echo"
        args    = ["hello"]
      }
      logs {
        max_files     = 1
        max_file_size = 1
      }
      resources {
        cpu    = 1
        memory = 20
      }
    }
  }
}
