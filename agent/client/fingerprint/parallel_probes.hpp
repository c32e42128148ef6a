// What a node can only learn by asking others: drivers ask container engines and run programs,
// network plugins are run one by one. All are asked at once, while the agent goes on.
#pragma once

#include <cstdint>
#include <future>
#include <map>
#include <set>
#include <string>

#include "agent/client/network/available.hpp"
#include "drivers/registry.hpp"

namespace drover::agent {

class NodeQuestions {
public:
    // Running programs takes longer than all the rest of an agent's start.
    enum class Which : std::uint8_t { all, quick, slow };

    // The drivers must outlive it.
    NodeQuestions(const std::string& plugin_path, const drivers::DriverRegistry& drivers,
                  Which which);

    // Each waits for its answers, and may be called once. Drivers that are not asked count as
    // undetected, which is_left_out() tells from an answer.
    [[nodiscard]] std::map<std::string, drivers::DriverFingerprint> drivers();
    [[nodiscard]] std::map<std::string, std::string> plugins();  // attributes
    // After plugins(): the names of those that gave no answer in time. plugins() has logged them.
    [[nodiscard]] const std::set<std::string>& unanswered_plugins() const { return unanswered_; }

    [[nodiscard]] static bool is_left_out(const std::string& health_description);

private:
    std::map<std::string, std::future<drivers::DriverFingerprint>> drivers_;
    std::future<network::PluginVersions> plugins_;
    std::set<std::string> unanswered_;
};

}  // namespace drover::agent
