# The jobs that the comparison exports. An empty line separates them.

job "plain" {
  datacenters = ["nowhere"]
  group "main" {
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}

job "once" {
  datacenters = ["nowhere"]
  type = "batch"
  group "main" {
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}

job "everywhere" {
  datacenters = ["nowhere"]
  type = "system"
  group "main" {
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}

job "sweep" {
  datacenters = ["nowhere"]
  type = "sysbatch"
  group "main" {
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}

job "nightly" {
  datacenters = ["nowhere"]
  type = "batch"
  periodic { crons = ["0 3 1 1 *"] }
  group "main" {
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}

job "form" {
  datacenters = ["nowhere"]
  type = "batch"
  parameterized { meta_required = ["a"] }
  group "main" {
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
      dispatch_payload { file = "input" }
    }
  }
}

job "canaries" {
  datacenters = ["nowhere"]
  update {
    canary      = 1
    auto_revert = true
  }
  spread { attribute = "${meta.rack}" }
  group "main" {
    count = 2
    scaling { max = 5 }
    disconnect { lost_after = "1h" }
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
}

job "shop" {
  datacenters = ["nowhere"]
  group "main" {
    network {
      port "http" {}
    }
    volume "data" {
      type   = "host"
      source = "data"
    }
    service {
      provider = "nomad"
      port     = "http"
      check {
        type     = "tcp"
        interval = "5s"
        timeout  = "1s"
      }
    }
    task "app" {
      driver = "exec"
      config { command = "/bin/true" }
      artifact { source = "https://example.com/a" }
      template {
        data        = "a"
        destination = "local/a"
      }
      identity { env = true }
    }
  }
}
