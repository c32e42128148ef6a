# The task needs 14 seconds to save its work, which is more than Docker gives by default.
variable "driver" {}
variable "type" { default = "service" }

job "slow" {
  id   = "${var.driver}-${var.type}"
  type = var.type
  group "main" {
    restart {
      attempts = 9
      delay    = "5s"
    }
    task "app" {
      driver       = var.driver
      kill_signal  = "SIGQUIT"
      kill_timeout = "28s"
      dynamic "config" {
        for_each = contains(["docker", "podman"], var.driver) ? [1] : []
        content {
          image   = "localhost/busybox:1"
          command = "/bin/sh"
          args    = ["/local/run"]
        }
      }
      dynamic "config" {
        for_each = contains(["docker", "podman"], var.driver) ? [] : [1]
        content {
          command = "/bin/sh"
          args    = ["local/run"]
        }
      }
      template {
        destination = "local/run"
        data        = <<-EOT
          save() {
            trap 'echo "got another signal"' TERM QUIT
            echo "got $1 at $(cat /proc/uptime)"
            sleep 14
            echo "saved at $(cat /proc/uptime) with eth0 $(cat /sys/class/net/eth0/operstate) and $(grep -c ' /srv/data ' /proc/mounts) disk"
            exit 3
          }
          trap 'save TERM' TERM; trap 'save QUIT' QUIT
          echo "started with $(ulimit -Sn) files and the OOM score $(cat /proc/self/oom_score_adj)"
          while :; do sleep 600 & wait $!; done
        EOT
      }
      resources { memory = 64 }
    }
  }
}
