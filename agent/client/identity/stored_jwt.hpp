// A JWT that a node's agent keeps in a file: what it says, and when it is renewed. The agent got it
// from a server, so it does not verify it.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

struct HeldIdentity {
    std::string token;
    schema::JsonValue claims;
    std::optional<Duration> lifetime;  // none: it does not end
    // By this machine's clock, so that a server's clock does not change the pace of renewals.
    WallTime received;

    [[nodiscard]] static Result<HeldIdentity> of(std::string token, WallTime received);
    [[nodiscard]] static Result<HeldIdentity> load(const std::filesystem::path& file);
    [[nodiscard]] Result<void> save(const std::filesystem::path& file) const;

    [[nodiscard]] bool has_expired(WallTime now) const {
        return lifetime && now - received >= *lifetime;
    }
    [[nodiscard]] bool is_due(WallTime now) const {
        return lifetime && now - received >= *lifetime / 2;
    }
};

}  // namespace drover::agent
