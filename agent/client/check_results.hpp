// Answers requests for the current check results of an allocation, which only the client engine
// has.
#pragma once

#include <functional>
#include <mutex>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"
#include "engine/client/service_instance.hpp"

namespace drover::client {
class Client;
}

namespace drover::agent {

using OnChecks = std::function<void(Result<std::vector<client::CheckSummary>>)>;

class CheckResults {
public:
    void ask(const Uuid& allocation, OnChecks on_checks);
    // Call this on the engine's thread after each step of the engine.
    void answer(const client::Client& engine);

private:
    std::mutex mutex_;
    std::vector<std::pair<Uuid, OnChecks>> pending_;
};

}  // namespace drover::agent
