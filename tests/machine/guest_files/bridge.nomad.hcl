job "bridge" {
  group "main" {
    network {
      mode = "bridge"
      port "http" { static = 8082 }
    }
    task "app" {
      driver       = "docker"
      kill_timeout = "1s"
      config {
        image   = "localhost/busybox:1"
        command = "/bin/httpd"
        args    = ["-f", "-p", "8082"]
      }
      resources { memory = 64 }
    }
  }
}
