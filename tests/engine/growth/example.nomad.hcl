# The growth test enlarges every list, count and text of this job.
job "example" {
  meta { owner = "a" }
  constraint {
    attribute = "${node.datacenter}"
    regexp    = "dc1|a"
  }
  affinity {
    attribute = "${node.class}"
    value     = "a"
  }
  spread { attribute = "${node.datacenter}" }

  group "main" {
    meta { tier = "a" }
    network {
      port "http" {}
      dns { servers = ["10.0.0.1"] }
    }
    volume "data" {
      type            = "csi"
      source          = "data"
      attachment_mode = "file-system"
      access_mode     = "multi-node-multi-writer"
      mount_options { mount_flags = ["noatime"] }
    }
    task "app" {
      driver = "mock"
      config { args = ["a"] }
      env { MODE = "a" }
      artifact { source = "https://example.com/a" }
      template {
        data        = "a"
        destination = "local/a"
      }
      service {
        provider = "nomad"
        tags     = ["a"]
      }
    }
  }
}
