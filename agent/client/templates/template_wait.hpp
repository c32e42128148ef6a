// Implements a template's `wait` block: debounces changes of the template's inputs before it is
// rendered again.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "agent/config/task_files.hpp"

namespace drover::schema {
class Template;
}

namespace drover::agent {

// Returns the wait for file changes: the template's `wait` within the client's bounds, or else the
// client's default.
[[nodiscard]] TemplateWait wait_of(const schema::Template& block, const TemplateRules& rules);
// Returns the wait for lookup changes. If neither the template nor the client sets one, the wait is
// short, because a proxy must learn quickly that an instance is gone.
[[nodiscard]] TemplateWait data_wait_of(const schema::Template& block, const TemplateRules& rules);

class Debouncer {
public:
    using Clock = std::chrono::steady_clock;
    using Stamps = std::map<std::string, std::string>;  // by file

    explicit Debouncer(TemplateWait wait) : wait_{wait} {}

    // Returns true once `current` differs from `last` and the wait for further changes has elapsed.
    [[nodiscard]] bool settled(const Stamps& last, const Stamps& current, Clock::time_point now);
    // Returns the remaining wait, or nullopt if no change is pending.
    [[nodiscard]] std::optional<Duration> left(Clock::time_point now) const;

private:
    struct Changes {
        Clock::time_point first, latest;
        Stamps traces;
    };
    TemplateWait wait_;
    std::optional<Changes> changes_;
};

}  // namespace drover::agent
