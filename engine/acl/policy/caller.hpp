// Who sent a request, as far as the servers believe it.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "engine/acl/policy/permissions.hpp"
#include "engine/base/uuid.hpp"

namespace drover::acl {

struct Caller {
    enum class Kind : std::uint8_t {
        unchecked,  // access control is off
        server,
        node,
        anonymous,
        token,
        workload,
    };
    Kind kind{};
    std::string name;                                  // as Response.caller tells it
    Uuid id{};                                         // the node's, or the token's accessor
    std::shared_ptr<const Permissions> permissions{};  // never null
    std::vector<std::string> policies{};               // that exist and apply, in order
    std::vector<Uuid> roles{};

    [[nodiscard]] bool may_do_everything() const { return permissions->is_management(); }
    // A node has no policies. The rules let it ask about its own work only, and it sees all of it.
    [[nodiscard]] bool sees_everything() const { return may_do_everything() || kind == Kind::node; }
};
using CallerPtr = std::shared_ptr<const Caller>;

}  // namespace drover::acl
