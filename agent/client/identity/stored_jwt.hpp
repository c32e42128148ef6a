// A JWT that a client agent stores in a file, with its claims and its lifetime. The signature
// is not verified, because the agent received the token from a server.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

struct StoredJwt {
    std::string token;
    schema::JsonValue claims;
    std::optional<Duration> lifetime;  // empty if the token never expires
    // This time comes from the local clock, so that clock skew on a server does not affect
    // renewals.
    WallTime received;

    [[nodiscard]] static Result<StoredJwt> of(std::string token, WallTime received);
    [[nodiscard]] static Result<StoredJwt> load(const std::filesystem::path& file);
    [[nodiscard]] Result<void> save(const std::filesystem::path& file) const;
};

}  // namespace drover::agent
