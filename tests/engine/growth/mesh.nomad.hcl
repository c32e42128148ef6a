# The growth test enlarges this job too, and lets its fields name each other.
job "mesh" {
  meta { owner = "a" }

  group "main" {
    network {
      mode = "bridge"
      port "http" { to = 80 }
    }
    service {
      name = "api"
      port = "http"
      check {
        type     = "http"
        path     = "/"
        interval = "10s"
        timeout  = "1s"
        expose   = true
      }
      connect {
        sidecar_service {
          proxy {
            upstreams {
              destination_name = "db"
              local_bind_port  = 5432
            }
          }
        }
        sidecar_task { driver = "mock" }
      }
    }
    task "app" {
      driver = "mock"
      env { MODE = "a" }
    }
  }
}
