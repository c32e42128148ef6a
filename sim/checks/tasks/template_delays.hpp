// Checks `wait.max`: "The template is rendered after this time, even if its data keeps changing."
// It takes the data from the responses that reach a node, and the text from the task's file.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/world/observer.hpp"

namespace drover::sim {

class TemplateDelays final : public Observer {
public:
    void agent_step_begins(World& world, const NodeProcess& node,
                           std::span<const client::Input> inputs) override;
    void request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                      std::uint32_t server, const schema::Request& request) override;
    void request_closed(World& world, std::uint64_t id, const schema::Response* response) override;
    void machine_changed(World& world, std::uint32_t machine) override;
    void poll(World& world) override;

private:
    struct Task {
        Duration wait_max{};
        std::optional<std::string> text{};
        // By the node's clock. The file has had `text` since, and the data have given another one.
        std::optional<Instant> outdated_since{};
    };
    struct Node {
        std::map<client::TaskKey, Task> tasks;
        std::map<std::string, std::int64_t> values;  // of the variables that it watches, by path
    };
    struct Lookup {
        std::uint32_t node{};
        std::string path;
    };

    static void judge(World& world, const NodeProcess& process, Node& node);

    std::map<std::uint32_t, Node> nodes_;      // by number
    std::map<std::uint64_t, Lookup> lookups_;  // by request
};

}  // namespace drover::sim
