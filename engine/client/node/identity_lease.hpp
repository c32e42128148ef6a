// Tracks the age of one identity token, and decides when it is renewed or requested again.
#pragma once

#include <optional>
#include <string>

#include "engine/client/turn.hpp"

namespace drover::client {

// A token is issued again if the wall clock is set back to more than this before its receipt.
inline constexpr Duration clock_step_min = std::chrono::minutes{1};

class IdentityLease {
public:
    // Schedules the renewal at a random point between 40 % and 50 % of the token's lifetime, so
    // that tasks which started together do not renew together.
    void hold(const IdentityFetched& token, Turn& turn);
    void retry_at(Instant when) { retry_at_ = when; }
    // Schedules a retry of a failed renewal, and logs each new reason.
    void renewal_failed(const std::string& identity, const Error& error, Turn& turn);

    [[nodiscard]] bool is_valid(WallTime wall) const;
    [[nodiscard]] bool is_due(WallTime wall) const { return renew_at_ && wall >= *renew_at_; }
    // Returns false until the time of a scheduled retry.
    [[nodiscard]] bool may_fetch(Instant now);
    // Returns true if the token must be renewed now, and otherwise moves the deadline.
    [[nodiscard]] bool needs_renewal(const Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const {
        return retry_at_ ? retry_at_ : check_at_;
    }

private:
    Instant renew_by_{};  // this deadline holds even if the wall clock is set back
    bool is_held_{};
    WallTime received_{};
    Duration lifetime_{};
    std::optional<WallTime> renew_at_, expires_at_;
    std::optional<Instant> retry_at_, check_at_;
    std::string last_error_;
};

}  // namespace drover::client
