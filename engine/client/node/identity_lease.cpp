#include "engine/client/node/identity_lease.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/instants.hpp"

namespace drover::client {
namespace {

// The wall clock is read at least this often, because it may jump and the machine may sleep.
constexpr Duration wall_clock_poll = std::chrono::seconds{30};
constexpr Duration lifetime_min = std::chrono::seconds{1};
constexpr Duration lifetime_max = std::chrono::hours{24 * 365 * 50};
constexpr Duration renewal_retry_min = std::chrono::milliseconds{250};
constexpr Duration renewal_retry_max = std::chrono::minutes{1};

}  // namespace

void IdentityLease::hold(const IdentityFetched& token, Turn& turn) {
    *this = {};
    is_held_ = true;
    received_ = token.received;
    if (!token.lifetime) return;
    lifetime_ = std::clamp(*token.lifetime, lifetime_min, lifetime_max);
    const WallTime received = std::min(token.received, turn.wall);
    renew_at_ = received + turn.prng.between(lifetime_ / 5 * 2, lifetime_ / 2);
    expires_at_ = received + lifetime_;
    renew_by_ = after(turn.now, std::max(*renew_at_ - turn.wall, Duration{}));
}

// A twentieth of the lifetime leaves room for about ten retries before the token expires.
void IdentityLease::renewal_failed(const std::string& identity, const Error& error, Turn& turn) {
    const Duration delay = std::clamp(lifetime_ / 20, renewal_retry_min, renewal_retry_max);
    retry_at_ = after(turn.now, delay + turn.prng.between(Duration{}, delay / 4));
    if (std::exchange(last_error_, error.message) != error.message)
        turn.report(Severity::warning, identity + " is not renewed yet: " + error.message);
}

bool IdentityLease::is_valid(WallTime wall) const {
    return is_held_ && (!expires_at_ || wall < *expires_at_);
}

bool IdentityLease::may_fetch(Instant now) {
    if (retry_at_ && now < *retry_at_) return false;
    retry_at_.reset();
    return true;
}

bool IdentityLease::needs_renewal(const Turn& turn) {
    check_at_.reset();
    if (!may_fetch(turn.now)) return false;
    // Other services refuse a token from the future.
    if (is_held_ && received_ - turn.wall > clock_step_min) return true;
    if (!renew_at_) return false;
    if (is_due(turn.wall) || turn.now >= renew_by_) return true;
    check_at_ =
        after(turn.now, std::min({*renew_at_ - turn.wall, renew_by_ - turn.now, wall_clock_poll}));
    return false;
}

}  // namespace drover::client
