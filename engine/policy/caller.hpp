// The authenticated sender of a request.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "engine/base/uuid.hpp"
#include "engine/policy/permissions.hpp"

namespace drover::acl {

struct Caller {
    enum class Kind : std::uint8_t {
        unchecked,  // ACLs are disabled
        server,
        node,
        anonymous,
        token,
        workload,
    };
    Kind kind{};
    std::string name;                                  // reported in Response.caller
    Uuid id{};                                         // node ID or token accessor ID
    std::shared_ptr<const Permissions> permissions{};  // never null
    std::vector<std::string> policies{};               // existing policies that apply, sorted
    std::vector<Uuid> roles{};

    [[nodiscard]] bool may_do_everything() const { return permissions->is_management(); }
    // A node has no policies. The ACL rules let it query only its own work, so its results are not
    // filtered.
    [[nodiscard]] bool sees_everything() const { return may_do_everything() || kind == Kind::node; }
};
using CallerPtr = std::shared_ptr<const Caller>;

}  // namespace drover::acl
