// Authenticates requests: resolves a credential to a Caller. An invalid credential is rejected, and
// never falls back to the anonymous policy.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/policy/caller.hpp"
#include "engine/state/view.hpp"

namespace drover::schema {
class Authentication;
}

namespace drover::acl {

[[nodiscard]] const CallerPtr& unchecked_caller();
[[nodiscard]] const CallerPtr& server_caller();

class Callers {
public:
    [[nodiscard]] Result<CallerPtr> identify(const schema::Authentication& who,
                                             const state::StateView& view, WallTime now);
    // Counts the keys and the text of the policies that were merged.
    [[nodiscard]] std::size_t cached_bytes() const { return merged_bytes_; }

private:
    [[nodiscard]] Result<CallerPtr> of_token(const std::string& secret,
                                             const state::StateView& view, WallTime now);
    [[nodiscard]] Result<CallerPtr> of_workload(const Uuid& allocation, const std::string& task,
                                                const state::StateView& view);
    // Drops the caller's policies that do not exist, and merges the rest into its permissions.
    [[nodiscard]] Result<CallerPtr> with_permissions(Caller caller, const state::StateView& view,
                                                     const std::optional<Workload>& workload = {});

    // Cache of merged permissions, keyed by policy names. It is cleared when any policy changes.
    std::map<std::string, std::shared_ptr<const Permissions>> merged_;
    std::size_t merged_bytes_ = 0;
    std::uint64_t policies_index_ = 0;
};

}  // namespace drover::acl
