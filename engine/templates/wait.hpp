// Implements a template's `wait` block: debounces changes of the template's inputs before it is
// rendered again.
#pragma once

#include <optional>

#include "engine/templates/settings.hpp"

namespace drover::schema {
class Template;
}

namespace drover::templates {

// Returns the wait for file changes: the template's `wait` within the client's bounds, or else the
// client's default.
[[nodiscard]] Wait wait_of(const schema::Template& block, const WaitRules& rules);
// Returns the wait for lookup changes. If neither the template nor the client sets one, the wait is
// short, because a proxy must learn quickly that an instance is gone.
[[nodiscard]] Wait data_wait_of(const schema::Template& block, const WaitRules& rules);

class Debouncer {
public:
    explicit Debouncer(Wait wait) : wait_{wait} {}

    void note_change(Instant now);
    void reset() { changes_.reset(); }
    // Returns when the pending changes are due, or nullopt if there are none.
    [[nodiscard]] std::optional<Instant> deadline() const;
    [[nodiscard]] bool is_due(Instant now) const { return changes_ && deadline() <= now; }

private:
    struct Changes {
        Instant first, latest;
    };
    Wait wait_;
    std::optional<Changes> changes_;
};

}  // namespace drover::templates
