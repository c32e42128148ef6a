variable "version" { default = "1" }
variable "max_parallel" { default = 1 }
variable "canary" { default = 0 }
variable "auto_revert" { default = true }

job "api" {
  update {
    max_parallel      = var.max_parallel
    canary            = var.canary
    auto_revert       = var.auto_revert
    min_healthy_time  = "5s"
    healthy_deadline  = "30s"
    progress_deadline = "1m"
  }

  spread {
    attribute = "${meta.rack}"
  }

  group "api" {
    count = 4

    network {
      port "http" {}
    }

    service {
      provider = "nomad"
      name     = "api"
      port     = "http"
      check {
        type     = "http"
        path     = "/health"
        interval = "5s"
        timeout  = "2s"
      }
    }

    task "migrate" {
      driver = "docker"
      lifecycle {
        hook = "prestart"
      }
      config {
        image   = "example/api:${var.version}"
        command = "migrate"
      }
    }

    task "server" {
      driver = "docker"
      config {
        image = "example/api:${var.version}"
        ports = ["http"]
      }
      resources {
        cpu    = 500
        memory = 1024
      }
    }
  }
}
