// See check_results.hpp.
#include "agent/client/check_results.hpp"

#include "engine/client/client.hpp"

namespace drover::agent {

void CheckResults::ask(const Uuid& allocation, OnChecks on_checks) {
    const std::lock_guard lock{mutex_};
    pending_.emplace_back(allocation, std::move(on_checks));
}

void CheckResults::answer(const client::Client& engine) {
    std::vector<std::pair<Uuid, OnChecks>> pending;
    {
        const std::lock_guard lock{mutex_};
        pending.swap(pending_);
    }
    for (const auto& [allocation, on_checks] : pending) {
        if (auto checks = engine.checks(allocation)) {
            on_checks(std::move(*checks));
        } else {
            on_checks(fail(Errc::not_found,
                           "this node no longer holds the allocation " + allocation.text()));
        }
    }
}

}  // namespace drover::agent
