// A cluster of servers alone, as real processes in a directory that goes with them: for benchmarks.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>

#include "tests/e2e/harness/cluster.hpp"

namespace drover::agent::cluster {

class Servers {
public:
    // `settings` go into every server block. All of them run when this returns.
    explicit Servers(std::size_t count, const std::string& settings = "")
        : cluster_{OnLoopback{.servers = count, .in_server = settings}} {
        cluster_.start();
    }

    [[nodiscard]] std::size_t size() const { return cluster_.server_count(); }
    [[nodiscard]] Machine& operator[](std::size_t i) { return cluster_.server(i); }
    // The place of the one that leads.
    [[nodiscard]] std::optional<std::size_t> leader() {
        std::optional<std::size_t> found;
        (void)eventually([&] { return (found = cluster_.leader()).has_value(); });
        return found;
    }
    [[nodiscard]] std::uint64_t syncs(std::size_t i) {
        return std::stoull("0" +
                           text((*this)[i].get("/v1/agent/self"), {"stats", "raft", "log_syncs"}));
    }
    [[nodiscard]] std::filesystem::path raft_directory(std::size_t i) {
        return (*this)[i].data() / "server" / "raft";
    }

private:
    Cluster cluster_;
};

}  // namespace drover::agent::cluster
