// Answers how the checks of an allocation stand. Only the engine of its node agent knows.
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
    // After each step of the engine, on its thread.
    void answer(const client::Client& engine);

private:
    std::mutex mutex_;
    std::vector<std::pair<Uuid, OnChecks>> questions_;
};

}  // namespace drover::agent
