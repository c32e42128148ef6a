// Real machines: each is a network namespace on one bridge, with one agent. Machines count from 0.
// The functions throw std::runtime_error if the system refuses.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"
#include "io/http/http.hpp"
#include "sim/script/verbs/real_cluster.hpp"

namespace drover::sim {

// Gives this process a network and mounts of its own. Its next child begins a PID namespace.
[[nodiscard]] Result<void> leave_host_namespaces();

class Site {
public:
    // Only the first process after leave_host_namespaces() may create a site.
    Site(std::string program, std::string log_dir, std::size_t machines);

    [[nodiscard]] static std::string address(std::uint32_t machine);
    [[nodiscard]] static std::string data_dir(std::uint32_t machine);

    void start(std::uint32_t machine, const std::string& name, const schema::JsonValue& config);
    void signal(std::uint32_t machine, int number);
    // Unplugs the machine, and kills all of its processes.
    void lose(std::uint32_t machine);
    // From now on the machine drops the packets of exactly these others.
    void drop_from(std::uint32_t machine, const std::set<std::uint32_t>& senders);
    // Collects the processes that have ended. Returns an agent that has crashed by itself.
    std::optional<std::uint32_t> reap();

    [[nodiscard]] bool runs(std::uint32_t machine) const { return machines_[machine].pid != 0; }
    [[nodiscard]] bool is_lost(std::uint32_t machine) const { return machines_[machine].is_lost; }
    // The status is 0 if no answer came within a second.
    [[nodiscard]] io::HttpResponse call(std::uint32_t machine, const HttpCall& request) const;

private:
    struct Machine {
        pid_t pid{};
        bool is_paused{}, is_lost{};
        std::set<std::uint32_t> dropped;
    };
    std::string program_, log_dir_;
    std::vector<Machine> machines_;
};

}  // namespace drover::sim
