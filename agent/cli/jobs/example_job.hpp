// The job files that `job init` writes: they run as they are on an agent in dev mode.
#pragma once

#include <string_view>

namespace drover::agent::cli {

inline constexpr std::string_view example_job =
    R"hcl(# A first job. It needs neither root nor containers.
#
#   drover job run example.nomad.hcl     runs the job, or updates it after a change
#   drover job status example            shows the job's status
#   drover alloc logs -job example       prints the job's logs
#   drover job stop example              stops the job
job "example" {
  # "service" runs until you stop it; "batch" runs to completion.
  type = "service"

  # Updates replace one allocation at a time. Each must be healthy for 3 seconds before the next.
  update {
    max_parallel     = 1
    min_healthy_time = "3s"
    healthy_deadline = "1m"
  }

  # A group's tasks run together on one node. Each instance is an allocation: try count = 2.
  group "web" {
    count = 1

    # If a task exits unexpectedly, restart it on the same node, at most twice in 30 minutes.
    # After that, the allocation fails and the scheduler replaces it.
    restart {
      attempts = 2
      interval = "30m"
      delay    = "5s"
      mode     = "fail"
    }

    # A task is one program.
    task "server" {
      # raw_exec runs the program without isolation. `drover agent -dev` allows that; other agents
      # must have it enabled: plugin "raw_exec" { config { enabled = true } }
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "echo $GREETING from $NOMAD_ALLOC_ID; while true; do date; sleep 5; done"]
      }

      env {
        GREETING = "hello"
      }

      # The scheduler reserves these resources for the task, in MHz and MiB.
      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
)hcl";

inline constexpr std::string_view connect_example_job = R"hcl(job "example" {
  group "api" {
    network {
      mode = "bridge"
    }

    service {
      name = "api"
      port = "9001"

      connect {
        sidecar_service {}
      }
    }

    task "server" {
      driver = "docker"

      config {
        image = "busybox:1"
        args  = ["httpd", "-f", "-p", "127.0.0.1:9001", "-h", "/etc"]
      }
    }
  }

  group "client" {
    network {
      mode = "bridge"
    }

    service {
      name = "client"

      connect {
        sidecar_service {
          proxy {
            upstreams {
              destination_name = "api"
              local_bind_port  = 7000
            }
          }
        }
      }
    }

    task "poll" {
      driver = "docker"

      config {
        image = "busybox:1"
        args  = ["watch", "-t", "wget -qO- http://${NOMAD_UPSTREAM_ADDR_api}/hostname"]
      }
    }
  }
}
)hcl";

inline constexpr std::string_view short_example_job = R"hcl(job "example" {
  type = "service"

  group "web" {
    count = 1

    task "server" {
      driver = "raw_exec"

      config {
        command = "/bin/sh"
        args    = ["-c", "while true; do date; sleep 5; done"]
      }

      resources {
        cpu    = 100
        memory = 64
      }
    }
  }
}
)hcl";

}  // namespace drover::agent::cli
