// Drains a node's own allocations before its agent leaves (`client.drain_on_shutdown`). The node
// only requests the drain and polls until it is complete; the servers decide what moves and when.
// The agent also stays until the replacements have fetched their ephemeral disks from it.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "engine/base/uuid.hpp"

namespace drover::schema {
class Request;
class Response;
}  // namespace drover::schema

namespace drover::client {

struct ShutdownDrain {
    Duration deadline{std::chrono::hours{1}};  // 0: none
    bool force{};
    bool ignore_system_jobs{};
};

// The host sends request() and passes the response to answered(), until there is an outcome().
class SelfDrain {
public:
    static constexpr Duration request_timeout = std::chrono::seconds{5};

    SelfDrain(Instant now, const Uuid& node, const ShutdownDrain& settings)
        : node_{node}, settings_{settings}, since_{now} {}

    // The host adds the node's credentials.
    [[nodiscard]] schema::Request request() const;
    // `response` is null after a timeout. Returns the pause before the next request.
    [[nodiscard]] Duration answered(Instant now, const schema::Response* response);
    [[nodiscard]] bool has_started() const { return phase_ != Phase::starting; }
    // An error means that no server accepted the drain, or that tasks still ran or data was still
    // being migrated five seconds after the deadline.
    [[nodiscard]] const std::optional<Result<void>>& outcome() const { return outcome_; }

private:
    enum class Phase : std::uint8_t { starting, draining, stopping, migrating };

    [[nodiscard]] Duration retry(Instant now, const Error& error);

    Uuid node_;
    ShutdownDrain settings_;
    Phase phase_ = Phase::starting;
    Instant since_;                   // the first request, and then the start of the drain
    std::vector<Uuid> replacements_;  // they may still fetch data from this node
    std::optional<Result<void>> outcome_;
};

}  // namespace drover::client
